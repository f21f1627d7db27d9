import type {
  Actor,
  BatchWrite,
  Binding,
  Command,
  Fence,
  Lifetime,
  PutCommand,
  Rule,
  Schema,
} from '../../../../src/state-machine/index.js';
import { put } from '../builders.js';

/** Bytes that are not UTF-8. */
export function binary(length = 3): Uint8Array {
  return Buffer.alloc(length, 'ff00fe', 'hex');
}

export function putBytes(key: string, value = binary(), lifetime?: Lifetime): PutCommand {
  return { ...put(key, value, lifetime), isBytes: true };
}

/** The positions count from 0. */
export function batch(...writes: (BatchWrite['command'] & { readonly fence?: Fence })[]): Command {
  return { kind: 'batch', writes: writes.map(({ fence, ...command }, position) => ({ position, command, fence })) };
}

export function schema(scope: Schema['scope'], text = '{"type":"number"}', isNested = false): Schema {
  return { scope, text, isNested };
}

export function attach(attached: Schema): Command {
  return { kind: 'schema', step: 'attach', schema: attached };
}

export function detach(scope: Schema['scope']): Command {
  return { kind: 'schema', step: 'detach', scope };
}

/** The token's name is its id. */
export function bind(id: string, binding: Binding, rules: readonly Rule[], endsMs: number | null = null): Command {
  return { kind: 'rights', step: 'create', token: { id, name: id, digest: 'd'.repeat(64), rules, endsMs, binding } };
}

/** A subject of the issuer `sso` that acts through a bound token. */
export function identity(tokenId: string, subject: string): Actor {
  return { tokenId, tokenName: `sso:${subject}` };
}

/** Like `chunk`, with the flag for bytes in the length of each key. */
export function bytesChunk(id: string, chunk: number, keys: readonly string[], value = binary()): Command {
  const u32 = (...numbers: number[]): Uint8Array =>
    Buffer.from(numbers.map((number) => number.toString(16).padStart(8, '0')).join(''), 'hex');
  const records = keys
    .map((key) => Buffer.from(key))
    .flatMap((key) => [u32(0x8000_0000 + key.length), key, u32(value.length), value, u32(0, 2, 0, 5, 0, 3)]);
  return { kind: 'restore', id, step: 'chunk', chunk, records: Buffer.concat(records) };
}

export function commitWith(
  id: string,
  counts: { readonly chunkCount: number; readonly keyCount: number },
  schemas: readonly Schema[],
): Command {
  return { kind: 'restore', id, step: 'commit', ...counts, schemas };
}
