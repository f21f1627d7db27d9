import { transactionOperationsMax } from '../../../../src/state-machine/commands/transactions.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { BatchWriter } from '../moving/batch-writer.js';
import type { Origin, Skipped } from '../moving/entry.js';
import { counted } from '../output/output.js';
import { showProgress } from '../output/progress.js';
import type { Difference, KeyRevision } from './difference.js';

/** Deletes only after every write has succeeded, so that a renamed key is never lost. */
export async function applyDifference(
  { client, output, interruption }: Context<unknown>,
  { added, changed, deleted }: Difference,
  source: Origin,
): Promise<void> {
  const signal = interruption();
  const writes = [...added, ...changed];
  const writer = new BatchWriter(client, source, signal);
  const progress = await showProgress('import', 'keys', writes.length + deleted.length);
  let pruned = 0;
  try {
    for (const entry of writes) {
      await writer.add(entry);
      progress.add(1);
    }
    await writer.flush();
    failIfRefused(writer.refused);
    while (pruned < deleted.length) {
      const keys = deleted.slice(pruned, pruned + transactionOperationsMax);
      await deleteUnchanged(client, keys, signal);
      pruned += keys.length;
      progress.add(keys.length);
    }
  } catch (error) {
    progress.stop();
    const deletes = deleted.length === 0 ? '' : ` and ${pruned} of ${counted(deleted.length, 'delete')}`;
    output.note(
      `The import stopped after ${writer.written} of ${counted(writes.length, 'write')}${deletes}. It is safe to run it again.`,
    );
    throw writer.written + pruned === 0 ? error : partialFailure('The import is incomplete', error);
  }
  progress.stop();
}

function failIfRefused(refused: readonly Skipped[]): void {
  if (refused.length > 0) {
    const lines = refused.map(({ key, why }) => `Cannot store ${JSON.stringify(key)}: ${why}`);
    throw new CommandFailure(lines.join('\n'), exitCodes.refused);
  }
}

async function deleteUnchanged(client: RaftdbClient, keys: readonly KeyRevision[], signal: AbortSignal): Promise<void> {
  const { succeeded } = await client.txn(
    { if: keys, then: keys.map(({ key }) => ({ op: 'delete', key })) },
    { signal },
  );
  if (!succeeded) {
    throw new CommandFailure(
      'Another client changed a key that was to be pruned. Review the difference with --dry-run.',
      exitCodes.refused,
    );
  }
}
