import type {
  Actor,
  Command,
  DeleteCommand,
  Lifetime,
  LockCommand,
  Operation,
  PutCommand,
  Rule,
  TransactionCondition,
} from '../../../src/state-machine/index.js';

type Acquire = Extract<LockCommand, { step: 'acquire' }>;

export const root: Actor = { tokenId: 'root', tokenName: 'root' };
export const expireLeases: Command = { kind: 'lease', step: 'expire' };

export function actor(name: string): Actor {
  return { tokenId: name, tokenName: name };
}

export function json(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

/** A JSON string of exactly `length` bytes, at least 2. */
export function padded(length: number, letter = 'v'): Uint8Array {
  return Buffer.from(`"${letter.repeat(length - 2)}"`);
}

export function range(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}

/** Keys in byte order. */
export function numbered(prefix: string, count: number): string[] {
  return range(count).map((index) => prefix + String(index).padStart(5, '0'));
}

export function holderKey(name: string, lease: number): string {
  return `${name}/${lease.toString(16).padStart(14, '0')}`;
}

export function level(to: number, revisionBump = 0): Command {
  return { kind: 'level', level: to, revisionBump };
}

export function put(keys: string | readonly string[], value = json(1), lifetime?: Lifetime): PutCommand {
  return { kind: 'put', entries: [keys].flat().map((key) => ({ key, value })), condition: null, lifetime };
}

export function remove(key: string): DeleteCommand {
  return { kind: 'delete', key, condition: null };
}

export function removePrefix(prefix: string): Command {
  return { kind: 'deletePrefix', prefix };
}

export function transaction(then: readonly Operation[], conditions: readonly TransactionCondition[] = []): Command {
  return { kind: 'transaction', if: conditions, then, else: [] };
}

export function list(prefix: string, limit = 1000, keysOnly = false): Operation {
  return { op: 'list', prefix, after: null, limit, keysOnly };
}

export function history(bytesMax: number, sinceRevision = 0): Command {
  return { kind: 'history', bytesMax, sinceRevision, epochMs: 1_700_000_000_000 + sinceRevision };
}

export function grant(id: number, ttlMs = 60_000): Command {
  return { kind: 'lease', step: 'grant', id, ttlMs };
}

export function revoke(id: number): Command {
  return { kind: 'lease', step: 'revoke', id };
}

export function acquire(name: string, lease: number, rest: Partial<Acquire> = {}): Command {
  return {
    kind: 'lock',
    step: 'acquire',
    name,
    lease,
    ttlMs: 60_000,
    value: json(lease),
    waits: true,
    asker: 1,
    ...rest,
  };
}

export function renew(...places: (readonly [name: string, lease: number])[]): Command {
  return { kind: 'lock', step: 'renew', places: places.map(([name, lease]) => ({ name, lease })) };
}

export function leave(name: string, lease: number, asker = 1): Command {
  return { kind: 'lock', step: 'leave', name, lease, asker };
}

export function release(name: string, fence: number): Command {
  return { kind: 'lock', step: 'release', name, fence };
}

export function announce(storeBytes: number, idempotencyBytes = 4000, id = 'n1'): Command {
  return { kind: 'quota', step: 'announce', capacity: { id, storeBytes, idempotencyBytes, historyBytes: storeBytes } };
}

export function setRoot(digit = 'a', replaces = false): Command {
  return { kind: 'rights', step: 'root', digest: digit.repeat(64), replaces };
}

export function requireTokens(required: boolean): Command {
  return { kind: 'rights', step: 'require', required };
}

export function createToken(
  { tokenId, tokenName }: Actor,
  rules: readonly Rule[],
  endsMs: number | null = null,
): Command {
  return {
    kind: 'rights',
    step: 'create',
    token: { id: tokenId, name: tokenName, digest: 'c'.repeat(64), rules, endsMs },
  };
}

export function beginRestore(id: string, bump = 1000, backupRevision = 9): Command {
  return { kind: 'restore', id, step: 'begin', backupRevision, bump };
}

/** Each key has create revision 2, mod revision 5 and version 3. The layout is that of a backup's records. */
export function chunk(id: string, number: number, keys: readonly string[], value = json('restored')): Command {
  const sized = (bytes: Uint8Array): Uint8Array[] => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    return [length, bytes];
  };
  const revisions = Buffer.alloc(24);
  [2n, 5n, 3n].forEach((each, index) => revisions.writeBigUInt64BE(each, 8 * index));
  const records = Buffer.concat(keys.flatMap((key) => [...sized(Buffer.from(key)), ...sized(value), revisions]));
  return { kind: 'restore', id, step: 'chunk', chunk: number, records };
}

export function commit(id: string, chunkCount: number, keyCount: number): Command {
  return { kind: 'restore', id, step: 'commit', chunkCount, keyCount };
}
