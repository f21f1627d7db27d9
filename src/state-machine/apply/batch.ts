import { ByteWriter } from '../../lib/bytes.js';
import { batchResultBytesMax, writeBatchResult } from '../commands/batch-results.js';
import type { BatchResult } from '../commands/batch-results.js';
import type { BatchCommand, BatchWrite } from '../commands/commands.js';
import { needsOf } from '../commands/needs.js';
import type { Result } from '../commands/result-handlers.js';
import type { Mutation } from '../keyspace/index.js';
import type { State } from '../state.js';

/**
 * Applies each write as the pipeline applies a command: authorize, check the fence, execute, and grant freed locks.
 *
 * @param origin - The mutation of the batch, which changes nothing itself.
 */
export function applyBatch(state: State, origin: Mutation, { writes }: BatchCommand): Result<'batch'> {
  const { auth, keyspace, locks } = state;
  const allows = auth.tokens.required ? auth.permissionsOf(origin.actor) : null;
  const results = new ByteWriter(writes.length * batchResultBytesMax);
  for (const write of writes) {
    const mutation = keyspace.begin(origin);
    const permission = allows === null ? -1 : [...(needsOf(write) ?? [])].findIndex((need) => !allows(need));
    writeBatchResult(
      results,
      write.position,
      permission === -1 ? execute(state, mutation, write) : { kind: 'forbidden', permission },
    );
    locks.grantFreed(mutation);
  }
  return { kind: 'batch', revision: keyspace.revision, results: results.take() };
}

function execute({ kv, locks }: State, mutation: Mutation, { command, fence }: BatchWrite): BatchResult {
  if (fence !== undefined && !locks.isHeld(fence)) {
    return { kind: 'lockLost' };
  }
  return command.kind === 'put' ? kv.put(mutation, command) : kv.delete(mutation, command);
}
