import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { isBareRootSecret } from '../../../../src/shared/protocol/tokens.js';
import { nameOf } from '../session/owner.js';
import type { Session } from '../session/session.js';
import { hasDrafts } from '../session/unsaved.js';
import { ActionError, Notice } from '../ui/notice.js';
import { useAction } from '../ui/use-action.js';
import { ProviderButtons } from './provider-buttons.js';

interface SignInProps {
  readonly onToken: (token: string) => Promise<void>;
  readonly onCancel?: () => void;
  /** The session behind the form. */
  readonly former?: Session;
}

/** A modal dialog, so that it also covers any dialog that was open when the token expired. */
export function SignIn({ onToken, onCancel, former }: SignInProps): VNode {
  const isExpired = former?.isExpired === true;
  const dialog = useRef<HTMLDialogElement>(null);
  const input = useRef<HTMLInputElement>(null);
  const { isBusy, error, run } = useAction();
  const show = (): void => dialog.current?.showModal();
  useLayoutEffect(show, []);
  const submit = (event: Event): void => {
    event.preventDefault();
    run(() => onToken(parseToken(input.current?.value ?? '')));
  };
  return (
    <dialog ref={dialog} class="gate" aria-label="Sign in" onClose={isExpired ? show : (onCancel ?? show)}>
      <form class="stack" onSubmit={submit}>
        <h1 class="brand">Sign in to raftdb</h1>
        {isExpired && (
          <Notice tone="warning" title="Your session has ended">
            The token has expired or was revoked, or the cluster now requires one.
          </Notice>
        )}
        {hasDrafts() && (
          <p>
            {former?.identity
              ? `Unsaved edits are kept only if you sign in as ${nameOf(former.identity)} again, with the same permissions.`
              : 'Signing in discards your unsaved edits.'}
          </p>
        )}
        <ProviderButtons run={run} />
        <label class="field">
          <span>Token</span>
          <input ref={input} type="password" placeholder="ID.SECRET" autocomplete="off" required />
        </label>
        <p class="muted">The token is kept for this tab only.</p>
        {!isSecureContext && (
          <Notice tone="warning" title="This connection is not encrypted">
            Others on the network can read the token.
          </Notice>
        )}
        <ActionError error={error} />
        <button class="primary" aria-disabled={isBusy}>
          Sign in
        </button>
        {onCancel && (
          <button type="button" onClick={onCancel}>
            {isExpired ? 'Sign out' : 'Cancel'}
          </button>
        )}
      </form>
    </dialog>
  );
}

function parseToken(typed: string): string {
  const text = typed.trim().replace(/^bearer +/i, '');
  const token = isBareRootSecret(text) ? `root.${text}` : text;
  if (!/^[!-~]+\.[!-~]+$/.test(token)) {
    throw new Error('A token has the form ID.SECRET. For the root token, enter the content of its file.');
  }
  return token;
}
