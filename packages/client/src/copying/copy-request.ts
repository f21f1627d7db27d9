import type { Item } from '../../../../src/shared/protocol/answers.js';
import { utf8Length } from '../values/bytes.js';
import { CopyError } from './copy-error.js';

export interface CopyRequest {
  /** The source key or prefix. */
  readonly from: string;
  /** The destination key or prefix. */
  readonly to: string;
  /** `from` and `to` are prefixes, such as `app/`: one replaces the other in the name of each key. */
  readonly prefix?: boolean | undefined;
  /** Deletes each source key in the transaction that writes its copy. */
  readonly move?: boolean | undefined;
  /** Lets a move take a prefix such as `tenants/1`, which also covers `tenants/10/`. */
  readonly literal?: boolean | undefined;
  /** Accepts an existing destination. Its keys are replaced if the source has them too, and otherwise stay. */
  readonly overwrite?: boolean | undefined;
  /** Accepts a folder beyond {@link copyLimits}. Each step is atomic, but the whole is not. */
  readonly inSteps?: boolean | undefined;
  /** Called after each step, with the number of keys that are done and their total. */
  readonly onProgress?: ((progress: { readonly done: number; readonly total: number }) => void) | undefined;
  /** Called for each key once its copy is written, with the name of the copy and the item that it replaced. */
  readonly onCopied?:
    ((copy: { readonly source: Item; readonly key: string; readonly replaced: Item | undefined }) => void) | undefined;
  /** Stops before the next step. A step that was sent is awaited, so that its outcome is known. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * The limits of an atomic step: 128 keys for a copy, 64 for a move, and 1 MiB. A transaction has 128 operations, and a
 * move needs two for each key. A single key may exceed `bytesMax`.
 */
export const copyLimits = { copyKeysMax: 128, moveKeysMax: 64, bytesMax: 1_048_576 } as const;

const keyBytesMax = 1024;

export function keysMaxOf({ move }: CopyRequest): number {
  return move === true ? copyLimits.moveKeysMax : copyLimits.copyKeysMax;
}

/** The new name of a source key. @throws CopyError if the key cannot be copied there. */
export function destinationOf(item: Item, { from, to, prefix }: CopyRequest): string {
  const key = to + item.key.slice(from.length);
  if (prefix === true ? key.startsWith(from) : key === from) {
    throw new CopyError('invalid', 'The destination is the source or lies inside it. Choose another destination.');
  }
  if (key === '' || utf8Length(key) > keyBytesMax) {
    throw new CopyError(
      'invalid',
      `The new name of ${JSON.stringify(item.key)} would have ${utf8Length(key)} bytes, but a key has 1 to ${keyBytesMax}. Choose another destination.`,
    );
  }
  refuseLockHolder(item);
  return key;
}

/** A holder is the key `NAME/LEASE`. Writing or deleting it breaks the lock. */
export function refuseLockHolder({ key, lease }: Item): void {
  if (lease !== undefined && key.endsWith(`/${lease}`)) {
    throw new CopyError('locked', `${JSON.stringify(key)} is the holder of a lock. Retry after the lock is released.`);
  }
}
