/*
 * How a request states when it expires, and how a node tells the time for that (ADR 36).
 */

export const expiryHeader = 'raftdb-expiry';
export const logTimeHeader = 'raftdb-log-time';

/** The expiry of a client that does not know the log time. It is always rejected, and the rejection has a {@link LogTime}. */
export const unknownExpiry = '0';

/** What a client needs to choose an expiry. An `EXPIRY_REJECTED` has these members. */
export interface LogTime {
  readonly logTimeMs: number;
  /** Opaque to clients. It names the cluster with its epoch, and for a change of the cluster also the state that is changed. */
  readonly scope: string;
  /** How far an expiry may lie ahead at this node. */
  readonly retentionMs: number;
}

/** The value of {@link expiryHeader} for a request that expires `afterMs` after that time. */
export function expiryText({ logTimeMs, scope }: LogTime, afterMs: number): string {
  return `${logTimeMs + Math.floor(afterMs)}@${scope}`;
}

/** The value of {@link logTimeHeader}. */
export function logTimeText({ logTimeMs, scope, retentionMs }: LogTime): string {
  return `${logTimeMs}@${scope};retentionMs=${retentionMs}`;
}

/** Reads {@link logTimeHeader}. Null if it is missing or malformed. */
export function parseLogTime(text: string | null): LogTime | null {
  const [, time, scope, retention] = /^(\d+)@([^;\s]+);\s*retentionMs=(\d+)/.exec(text ?? '') ?? [];
  return scope === undefined ? null : { logTimeMs: Number(time), scope, retentionMs: Number(retention) };
}

/** The time in the members of a problem. Null if it has none. */
export function logTimeIn({ logTimeMs, scope, retentionMs }: Readonly<Record<string, unknown>>): LogTime | null {
  return typeof logTimeMs === 'number' && typeof scope === 'string' && typeof retentionMs === 'number'
    ? { logTimeMs, scope, retentionMs }
    : null;
}
