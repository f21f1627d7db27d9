import { ByteWriter } from '../../shared/lib/bytes.js';
import { batchResultsBytesMax, writeBatchResult } from '../commands/batch-results.js';
import type { BatchResult } from '../commands/batch-results.js';
import type { BatchWrite, IncrementCommand, PutCommand } from '../commands/commands.js';
import { requiredPermissions } from '../commands/required-permissions.js';
import type { GrowthResultOf, Result } from '../commands/result-handlers.js';
import type { Mutation } from '../keyspace/index.js';
import type { State } from '../state.js';

interface CheckedWrites {
  readonly writes: readonly BatchWrite[];
  /** The positions of those that break a schema. */
  readonly invalid: readonly number[] | undefined;
}

/**
 * Applies each write as the pipeline applies a command: authorize, check the fence and the schemas, execute, and grant freed locks.
 *
 * @param origin - The mutation of the batch, which changes nothing itself.
 */
export function applyBatch(state: State, origin: Mutation, { writes, invalid }: CheckedWrites): Result<'batch'> {
  const { auth, keyspace, locks } = state;
  const allows = auth.tokens.required ? auth.permissionsOf(origin.actor) : null;
  const results = new ByteWriter(batchResultsBytesMax(writes, state.level));
  for (const write of writes) {
    const mutation = keyspace.begin(origin);
    const permission =
      allows === null ? -1 : [...(requiredPermissions(write) ?? [])].findIndex((each) => !allows(each));
    writeBatchResult(
      results,
      write.position,
      permission === -1
        ? (refusalOf(state, write, invalid) ?? execute(state, mutation, write))
        : { kind: 'forbidden', permission },
    );
    locks.grantFreed(mutation);
  }
  return { kind: 'batch', revision: keyspace.revision, results: results.take() };
}

function refusalOf(
  { locks }: State,
  { fence, position }: BatchWrite,
  invalid: CheckedWrites['invalid'],
): BatchResult | null {
  if (fence !== undefined && !locks.isHeld(fence)) {
    return { kind: 'lockLost' };
  }
  return invalid?.includes(position) === true ? { kind: 'schemaViolation' } : null;
}

function execute({ kv }: State, mutation: Mutation, { command }: BatchWrite): BatchResult {
  switch (command.kind) {
    case 'put':
      return shortened(kv.put(mutation, command));
    case 'increment':
      return shortened(kv.increment(mutation, command));
    case 'delete':
      return kv.delete(mutation, command);
  }
}

function shortened(result: GrowthResultOf<PutCommand | IncrementCommand>): BatchResult {
  return result.kind === 'prefixFull' ? { ...result, prefixLength: result.prefix.length } : result;
}
