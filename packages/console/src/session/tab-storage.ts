import { apiBase } from './connection.js';

type Name = 'token' | 'sign-in' | 'renewal' | 'owner';

/** One proxy can serve several clusters, and none must be sent the token of another. */
const keyOf = (name: Name): string => `raftdb-${name}:${apiBase.pathname}`;

export function stored(name: Name): string | null {
  try {
    return sessionStorage.getItem(keyOf(name));
  } catch {
    return null;
  }
}

export function store(name: Name, value: string | null): void {
  try {
    if (value === null) {
      sessionStorage.removeItem(keyOf(name));
    } else {
      sessionStorage.setItem(keyOf(name), value);
    }
  } catch {
    // The browser blocks storage, so a token lasts until the page is reloaded.
  }
}
