import type { TokenInfo } from './tokens.js';

/** A token as nodes and backups store it. */
export interface StoredToken extends Pick<TokenInfo, 'id' | 'name' | 'rules' | 'binding'> {
  readonly digest: string;
  /** When it expires, in milliseconds since 1970; null: never. */
  readonly endsMs: number | null;
}

/** A token without its digest. */
export function tokenInfo({ id, name, rules, endsMs, binding }: StoredToken): TokenInfo {
  return { id, name, rules, ends: endsMs === null ? null : new Date(endsMs).toISOString(), binding };
}

export function isUnexpired({ endsMs }: Pick<StoredToken, 'endsMs'>): boolean {
  return endsMs === null || endsMs > Date.now();
}

/** The order in which a JWT chooses its token: those of subjects before those of groups, and then by name. */
export function byPrecedence(left: StoredToken, right: StoredToken): number {
  return rankOf(left) < rankOf(right) ? -1 : 1;
}

function rankOf({ binding, name, id }: StoredToken): string {
  return `${binding && 'group' in binding ? 1 : 0} ${name} ${id}`;
}
