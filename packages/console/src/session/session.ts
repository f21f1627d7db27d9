import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { RaftdbClient, TokenInfo } from 'raftdb-client';
import { Connection } from './connection.js';
import type { Credential } from './connection.js';
import { Permissions } from './permissions.js';
import { store, stored } from './tab-storage.js';

export interface Session {
  readonly connection: Connection;
  readonly client: RaftdbClient;
  /** Null: the cluster requires no token, and none was given. */
  readonly identity: TokenInfo | null;
  readonly permissions: Permissions;
  /** The node no longer accepts the token. Polling stops, because nodes throttle addresses that send invalid ones. */
  readonly isExpired: boolean;
}

export const SessionContext = createContext<Session | null>(null);

export function useSession(): Session {
  const session = useContext(SessionContext);
  if (session === null) {
    throw new Error('views are rendered within a session');
  }
  return session;
}

/** @throws RaftdbError UNAUTHENTICATED if the token is invalid, or is null and one is required. */
export async function openSession(token: Credential, onRejected: (connection: Connection) => void): Promise<Session> {
  const connection = new Connection(token, onRejected);
  const { client } = connection;
  if (token === null) {
    await client.request('GET', '/cluster', { timeoutMs: 6000 });
  }
  const identity = token === null ? null : await client.request<TokenInfo>('GET', '/token/self');
  const permissions = new Permissions(identity?.rules ?? [{ access: 'admin' }]);
  return { connection, client, identity, permissions, isExpired: false };
}

/** The token of this tab. One from a provider renews itself. */
export function storedToken(): Credential {
  return stored('renewal') === null ? stored('token') : async () => (await import('./openid.js')).currentToken();
}

export function storeToken(token: Credential): void {
  if (typeof token !== 'function') {
    store('token', token);
    store('renewal', null);
  }
}
