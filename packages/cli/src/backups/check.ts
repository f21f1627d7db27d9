import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Decrypt } from './age/decrypt.js';
import type { BackupStore } from './backup-store.js';
import { listSeries, timeInName } from './series.js';
import { summarize } from './summary.js';
import type { ReadableSummary } from './summary.js';

export interface CheckOptions {
  readonly ageMsMax: number;
  /** Without it, only the label of an encrypted backup is checked. */
  readonly decrypt: Decrypt | undefined;
}

export interface CheckedBackup {
  readonly file: string;
  readonly isLabelOnly: boolean;
}

/** A name that is further ahead comes from a wrong clock. Its file would pass for the newest, and hide that backups have stopped. */
const skewMsMax = 300_000;

/** @throws CommandFailure unless the newest backup of a series is young enough, has data and is whole. */
export async function checkNewest(store: BackupStore, { ageMsMax, decrypt }: CheckOptions): Promise<CheckedBackup> {
  const name = (await listSeries(store)).at(-1)?.name;
  if (name === undefined) {
    throw new CommandFailure(
      `There is no backup named raftdb-TIMESTAMP.backup in ${store.locate('')}.`,
      exitCodes.notFound,
    );
  }
  const file = store.locate(name);
  const nowMs = Date.now();
  const namedMs = timeInName(name);
  if (Number.isNaN(namedMs) || namedMs > nowMs + skewMsMax) {
    throw failure(file, 'has a time that is invalid or in the future. Check the clocks, and rename or delete it.');
  }
  const { hasData, createdMs = namedMs, isLabelOnly } = await readBackup(store, name, decrypt);
  // A new name does not make an old backup young.
  const takenMs = Math.min(namedMs, createdMs);
  if (nowMs - takenMs > ageMsMax) {
    throw failure(file, `is older than --max-age allows: it was taken at ${new Date(takenMs).toISOString()}.`);
  }
  if (!hasData) {
    throw failure(file, 'has no permanent keys. The cluster may have lost its data.');
  }
  return { file, isLabelOnly };
}

async function readBackup(
  store: BackupStore,
  name: string,
  decrypt: Decrypt | undefined,
): Promise<ReadableSummary & Pick<CheckedBackup, 'isLabelOnly'>> {
  const whole = await summarize(store, name, { isWhole: true, decrypt });
  const isLabelOnly = whole.kind === 'unreadable' && whole.cause === 'encrypted';
  const summary = isLabelOnly ? await summarize(store, name) : whole;
  if (summary.kind === 'readable') {
    return { ...summary, isLabelOnly };
  }
  throw failure(
    store.locate(name),
    summary.cause === 'encrypted'
      ? 'is encrypted and has no label, so it can be checked only with --identity-file.'
      : `fails the check: ${summary.reason}`,
  );
}

function failure(file: string, problem: string): CommandFailure {
  return new CommandFailure(`The newest backup, ${file}, ${problem}`);
}
