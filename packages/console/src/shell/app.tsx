import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { hasCode } from 'raftdb-client';
import type { TokenInfo } from 'raftdb-client';
import type { Connection, Credential } from '../session/connection.js';
import { forgetOwner, handOver, updateOwner } from '../session/owner.js';
import { Permissions } from '../session/permissions.js';
import { openSession, SessionContext, storedToken, storeToken } from '../session/session.js';
import type { Session } from '../session/session.js';
import { hasDrafts } from '../session/unsaved.js';
import { ErrorNotice } from '../ui/notice.js';
import { useAction } from '../ui/use-action.js';
import { Shell } from './shell.js';
import { SignIn } from './sign-in.js';

/** Owns the session. The views stay mounted behind the sign-in form, so an expired token costs its owner no edit. */
export function App(): VNode {
  const [session, setSession] = useState<(Session & { readonly owner: number }) | null>(null);
  const [isSigningIn, setSigningIn] = useState(false);
  const start = useAction();
  const expire = (connection: Connection): void => {
    setSession((current) => (current?.connection === connection ? { ...current, isExpired: true } : current));
  };
  const signIn = async (token: Credential): Promise<void> => {
    const opened = await openSession(token, expire);
    setSession({ ...opened, owner: handOver(opened.identity) });
    storeToken(token);
    setSigningIn(false);
  };
  const resume = async (token: Credential): Promise<void> => {
    try {
      await signIn(token);
    } catch (error) {
      if (!hasCode(error, 'UNAUTHENTICATED', 'FORBIDDEN')) {
        throw error;
      }
      storeToken(null);
      if (token === null) {
        setSigningIn(true);
      } else {
        await resume(null);
      }
    }
  };
  const returnFromProvider = async (): Promise<void> => {
    await (await import('../session/openid.js')).finishSignIn();
    await signIn(storedToken());
  };
  const connect = (): void => {
    start.run(() => (new URLSearchParams(location.search).has('state') ? returnFromProvider() : resume(storedToken())));
  };
  const signOut = (): void => {
    if (!hasDrafts() || confirm('Sign out and discard your unsaved edits?')) {
      forgetOwner();
      storeToken(null);
      setSession(null);
      connect();
    }
  };
  const adoptRules = (identity: TokenInfo): void => {
    updateOwner(identity);
    setSession((current) => current && { ...current, identity, permissions: new Permissions(identity.rules) });
  };
  const toggleSignIn = (): void => {
    setSigningIn(!isSigningIn);
  };
  useEffect(connect, []);

  if (session === null) {
    return isSigningIn ? (
      <SignIn onToken={signIn} />
    ) : (
      <Connecting error={start.error} onRetry={connect} onSignIn={toggleSignIn} />
    );
  }
  return (
    <SessionContext.Provider value={session}>
      <Shell key={session.owner} onSignIn={toggleSignIn} onSignOut={signOut} onRulesChange={adoptRules} />
      {(session.isExpired || isSigningIn) && (
        <SignIn onToken={signIn} onCancel={session.isExpired ? signOut : toggleSignIn} former={session} />
      )}
    </SessionContext.Provider>
  );
}

interface ConnectingProps {
  readonly error: Error | undefined;
  readonly onRetry: () => void;
  readonly onSignIn: () => void;
}

/** Without a leader, a node may be unable to say that it requires a token, and still accept one. */
function Connecting({ error, onRetry, onSignIn }: ConnectingProps): VNode {
  return (
    <main class="gate stack">
      <h1 class="brand">raftdb</h1>
      <ErrorNotice error={error} />
      {error ? <button onClick={onRetry}>Try again</button> : <p class="muted">Connecting…</p>}
      {error && <button onClick={onSignIn}>Sign in with a token</button>}
    </main>
  );
}
