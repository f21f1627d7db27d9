import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { RaftdbClient, TokenInfo } from 'raftdb-client';
import { apiBase, Connection } from './connection.js';
import { Permissions } from './permissions.js';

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
export async function openSession(
  token: string | null,
  onRejected: (connection: Connection) => void,
): Promise<Session> {
  const connection = new Connection(token, onRejected);
  const { client } = connection;
  if (token === null) {
    await client.request('GET', '/cluster', { timeoutMs: 6000 });
  }
  const identity = token === null ? null : await client.request<TokenInfo>('GET', '/token/self');
  const permissions = new Permissions(identity?.rules ?? [{ access: 'admin' }]);
  return { connection, client, identity, permissions, isExpired: false };
}

/** One proxy can serve several clusters, and none must be sent the token of another. */
const storageKey = `raftdb-token:${apiBase.pathname}`;

export function storedToken(): string | null {
  try {
    return sessionStorage.getItem(storageKey);
  } catch {
    return null;
  }
}

export function storeToken(token: string | null): void {
  try {
    if (token === null) {
      sessionStorage.removeItem(storageKey);
    } else {
      sessionStorage.setItem(storageKey, token);
    }
  } catch {
    // The browser blocks storage, so the token lasts until the page is reloaded.
  }
}
