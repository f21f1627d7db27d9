import { transactionOperationsMax } from '../../../../src/shared/rules/limits.js';
import { hasCode } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { DryRun, uncheckedWarning } from '../dry-run.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { BatchWriter, lengthOf, valueOf } from '../import-export/batch-writer.js';
import { isRecovery } from '../import-export/entry.js';
import type { Origin, Skipped } from '../import-export/entry.js';
import { counted } from '../output/output.js';
import { showProgress } from '../output/progress.js';
import type { Difference } from './difference.js';
import { deletesOf, GuardedWrites } from './guarded-writes.js';

/** The default of `body-bytes-max`. A larger import is not tried as one request. */
const transactionCharactersMax = 2 * 2 ** 20;

/** In one transaction if the difference fits, and otherwise in steps. */
export async function applyDifference(
  context: Context<unknown>,
  difference: Difference,
  source: Origin,
): Promise<void> {
  const guarded = new GuardedWrites(
    context.client,
    isRecovery(source) ? difference.replaced : null,
    difference.deadlines,
  );
  if (!(await maybeApplyAtOnce(context, difference, source, guarded))) {
    await applyInSteps(context, difference, source, guarded);
  }
}

/** Fails where a schema or a size limit would refuse the import, and changes nothing. */
export async function checkDifference(
  { client, output, interruption }: Context<unknown>,
  { added, changed, deleted }: Difference,
  source: Origin,
): Promise<void> {
  const signal = interruption();
  const dryRun = new DryRun(client);
  const writer = new BatchWriter(dryRun, source, signal);
  try {
    for (const entry of [...added, ...changed]) {
      await writer.add(entry);
    }
    await writer.flush();
    await dryRun.check(deletesOf(deleted), { signal });
  } catch (error) {
    if (!hasCode(error, 'FORBIDDEN')) {
      throw error;
    }
    output.note(uncheckedWarning(error, commandOf(source)));
  }
  failIfRefused(writer.refused);
}

async function maybeApplyAtOnce(
  context: Context<unknown>,
  difference: Difference,
  source: Origin,
  guarded: GuardedWrites,
): Promise<boolean> {
  const { added, changed, deleted } = difference;
  const writes = [...added, ...changed];
  const operations = writes.length + deleted.length;
  const characters = writes.reduce((sum, entry) => sum + lengthOf(entry), 0);
  if (operations === 0 || operations > transactionOperationsMax || characters > transactionCharactersMax) {
    return false;
  }
  try {
    const values = writes.map((entry) => [entry.key, valueOf(entry)] as const);
    await guarded.commit(values, deleted, { signal: context.interruption() });
    return true;
  } catch (error) {
    if (hasCode(error, 'VALUE_TOO_LARGE')) {
      // The steps store a large text in a more compact form. They must not begin if a key would still be refused.
      await checkDifference(context, difference, source);
      return false;
    }
    if (hasCode(error, 'BODY_TOO_LARGE')) {
      return false;
    }
    throw error;
  }
}

/** Deletes only after every write has succeeded, so that a renamed key is never lost. */
async function applyInSteps(
  { client, output, interruption }: Context<unknown>,
  { added, changed, deleted }: Difference,
  source: Origin,
  guarded: GuardedWrites,
): Promise<void> {
  const signal = interruption();
  const command = commandOf(source);
  const writes = [...added, ...changed];
  const writer = new BatchWriter(isRecovery(source) ? guarded : client, source, signal);
  const progress = await showProgress(command, 'keys', writes.length + deleted.length);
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
      await guarded.commit([], keys, { signal });
      pruned += keys.length;
      progress.add(keys.length);
    }
  } catch (error) {
    progress.stop();
    const deletes = deleted.length === 0 ? '' : ` and ${pruned} of ${counted(deleted.length, 'delete')}`;
    output.note(
      `The ${command} stopped after ${writer.written} of ${counted(writes.length, 'write')}${deletes}. It is safe to run it again.`,
    );
    if (hasCode(error, 'STORAGE_FULL') && deleted.length > 0) {
      output.note('It deletes only after its last write, so it needs room for the old and the new keys together.');
    }
    throw writer.written + pruned === 0 ? error : partialFailure(`The ${command} is incomplete`, error);
  }
  progress.stop();
}

function failIfRefused(refused: readonly Skipped[]): void {
  if (refused.length > 0) {
    const lines = refused.map(({ key, why }) => `Cannot store ${JSON.stringify(key)}: ${why}`);
    throw new CommandFailure(lines.join('\n'), exitCodes.refused);
  }
}

function commandOf(source: Origin): string {
  return source === 'history' ? 'rollback' : source === 'backup' ? 'restore' : 'import';
}
