import type { ByteWriter } from '../../shared/lib/bytes.js';
import type { CommandResult } from './results.js';

type Stored = Pick<CommandResult, 'kind'> & { readonly remainingMs?: number };

/**
 * The kind of a remembered result in a snapshot, or among the results of a batch. That of an increment with `remainingMs` is a kind of
 * its own, so that all other results have the same bytes at every level.
 */
export function storedKindOf<Result extends Stored>({
  kind,
  remainingMs,
}: Result): Result['kind'] | 'incrementedWithTtl' | 'outOfRangeWithTtl' {
  if (remainingMs === undefined) {
    return kind;
  }
  return kind === 'incremented' ? 'incrementedWithTtl' : 'outOfRangeWithTtl';
}

/** Writes what those two kinds have at their end. */
export function writeTtl(writer: ByteWriter, { remainingMs }: Stored): void {
  if (remainingMs !== undefined) {
    writer.u53(remainingMs);
  }
}
