/* Sign-in at an OpenID Connect provider, by authorization code with PKCE. The ID token is the credential. Loaded on demand. */
import * as oauth from 'oauth4webapi';
import type { SignInProvider } from 'raftdb-client';
import { store, stored } from './tab-storage.js';

const redirectUri = new URL('.', location.href).href;
const requestTimeoutMs = 10_000;

/** What the tab keeps while the user is at the provider. */
interface Pending extends Record<'state' | 'nonce' | 'verifier' | 'route', string> {
  readonly provider: SignInProvider;
}

interface Renewal {
  readonly provider: SignInProvider;
  readonly refreshToken: string;
  /** In milliseconds since 1970. */
  readonly dueMs: number;
}

/** A refresh token may be good for one use only. */
let renewing: Promise<void> | null = null;

/** Leaves the page. */
export async function startSignIn(provider: SignInProvider): Promise<void> {
  const { clientId, scope, metadata } = provider;
  if (metadata?.authorization_endpoint === undefined) {
    throw new Error(`The node cannot reach ${provider.name}; its log says why. Reload this page to try again.`);
  }
  if (!isSecureContext) {
    throw new Error('Open the console by HTTPS or on localhost to sign in at a provider.');
  }
  const [state, nonce, verifier] = [
    oauth.generateRandomState(),
    oauth.generateRandomNonce(),
    oauth.generateRandomCodeVerifier(),
  ];
  store('sign-in', JSON.stringify({ provider, state, nonce, verifier, route: location.hash } satisfies Pending));
  const url = new URL(metadata.authorization_endpoint);
  for (const [name, value] of Object.entries({
    ...{ response_type: 'code', client_id: clientId, redirect_uri: redirectUri, scope, state, nonce },
    ...{ code_challenge: await oauth.calculatePKCECodeChallenge(verifier), code_challenge_method: 'S256' },
  })) {
    url.searchParams.set(name, value);
  }
  location.assign(url);
}

/** Takes the provider's response from the address of the page, and stores the token. @throws Error with the reason. */
export async function finishSignIn(): Promise<void> {
  const pending = JSON.parse(stored('sign-in') ?? 'null') as Pending | null;
  const returned = new URL(location.href);
  store('sign-in', null);
  history.replaceState(null, '', redirectUri + (pending?.route ?? ''));
  if (pending === null) {
    throw new Error('This sign-in did not begin in this tab. Sign in again.');
  }
  const { provider, state, nonce, verifier } = pending;
  const [server, client, options] = partiesOf(provider);
  try {
    const code = oauth.validateAuthResponse(server, client, returned, state);
    const response = await oauth.authorizationCodeGrantRequest(
      server,
      client,
      oauth.None(),
      code,
      redirectUri,
      verifier,
      options,
    );
    keep(
      provider,
      await oauth.processAuthorizationCodeResponse(server, client, response, {
        expectedNonce: nonce,
        requireIdToken: true,
      }),
    );
  } catch (cause) {
    const { error_description: description, error, message } = cause as Partial<oauth.ResponseBodyError>;
    const remedy = cause instanceof TypeError ? ` The provider must allow requests from ${location.origin}.` : '';
    throw new Error(`Signing in at ${provider.name} failed: ${description ?? error ?? message ?? ''}.${remedy}`, {
      cause,
    });
  }
}

/** The stored token, which is renewed after half of its time. If that fails, it serves until the node refuses it. */
export async function currentToken(): Promise<string> {
  await (renewing ??= renew()
    .catch(() => undefined)
    .finally(() => (renewing = null)));
  return stored('token') ?? '';
}

async function renew(): Promise<void> {
  const text = stored('renewal');
  const renewal = JSON.parse(text ?? 'null') as Renewal | null;
  if (renewal === null || Date.now() < renewal.dueMs) {
    return;
  }
  const [server, client, options] = partiesOf(renewal.provider);
  const response = await oauth.refreshTokenGrantRequest(server, client, oauth.None(), renewal.refreshToken, options);
  const tokens = await oauth.processRefreshTokenResponse(server, client, response);
  // The user may have signed out meanwhile.
  if (stored('renewal') === text) {
    keep(renewal.provider, tokens, renewal.refreshToken);
  }
}

function keep(provider: SignInProvider, tokens: oauth.TokenEndpointResponse, formerRefreshToken?: string): void {
  const { id_token: idToken, refresh_token: refreshToken = formerRefreshToken } = tokens;
  const { iat = 0, exp = 0 } = oauth.getValidatedIdTokenClaims(tokens) ?? {};
  const dueMs = Date.now() + ((exp - iat) * 1000) / 2;
  const isRenewable = idToken !== undefined && refreshToken !== undefined;
  store('token', idToken ?? stored('token'));
  store('renewal', isRenewable ? JSON.stringify({ provider, refreshToken, dueMs } satisfies Renewal) : null);
}

function partiesOf({
  metadata,
  clientId,
}: SignInProvider): [oauth.AuthorizationServer, oauth.Client, oauth.TokenEndpointRequestOptions] {
  // oxlint-disable-next-line typescript/no-deprecated -- the node passes on plain HTTP only for loopback addresses
  const options = { [oauth.allowInsecureRequests]: true, signal: AbortSignal.timeout(requestTimeoutMs) };
  return [{ issuer: '', ...metadata }, { client_id: clientId }, options];
}
