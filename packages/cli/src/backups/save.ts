import type { ReadOptions } from '../../../client/src/index.js';
import { messageOf } from '../../../client/src/message-of.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { counted, write } from '../output/output.js';
import { withByteProgress } from '../output/progress.js';
import type { BackupStore } from './backup-store.js';
import { withLocation } from './location.js';
import type { S3Flags } from './s3-client.js';
import { applyRetention, backupName, listBackups } from './series.js';
import { verified } from './verified.js';

export interface SaveFlags extends S3Flags, Pick<ReadOptions, 'level'> {
  readonly keep?: number;
}

/** `raftctl backup`. Old backups are deleted only once the new one is verified and durable. */
export async function save({ client, output, options, interruption }: Context<SaveFlags>, target = ''): Promise<void> {
  const { level, keep } = options;
  const signal = interruption();
  if (target === '-') {
    checkKeep(keep, false);
    if (process.stdout.isTTY) {
      throw new CommandFailure(
        'A terminal would corrupt the backup. Redirect the output, and omit -t from kubectl, docker or ssh.',
        exitCodes.wrongUse,
      );
    }
    const { bytes } = await client.backup({ level, signal });
    for await (const chunk of withByteProgress('backup', verified(bytes), null)) {
      await write(chunk);
    }
    return;
  }
  await withLocation(target, { ...options, signal }, async ({ store, name: given }) => {
    checkKeep(keep, given === null);
    const { revision, bytes } = await client.backup({ level, signal });
    const name = given ?? backupName(new Date());
    const file = given === null ? store.locate(name) : target;
    const content = revision === 0 && keep !== undefined ? unlessHidingData(bytes, store) : bytes;
    await store.write(name, withByteProgress('backup', verified(content), null)).catch((error: unknown) => {
      throw new CommandFailure(`The backup to ${file} failed: ${messageOf(error)}`);
    });
    const saved = `Saved revision ${revision} to ${file}`;
    if (keep === undefined) {
      await output.result({ file, revision }, () => saved);
      return;
    }
    const deleted = await applyRetention(store, name, keep).catch((error: unknown) => {
      throw new CommandFailure(`${saved}, but could not delete old backups: ${messageOf(error)}`);
    });
    await output.result(
      { file, revision, deleted },
      () => `${saved} and deleted ${counted(deleted.length, 'old backup')}`,
    );
  });
}

/** The scheduled backup of a new cluster that awaits its restore must neither become the latest nor evict a backup with data. */
async function* unlessHidingData(
  empty: AsyncIterable<Uint8Array>,
  store: BackupStore,
): AsyncGenerator<Uint8Array, void> {
  let emptyBytes = 0;
  for await (const chunk of empty) {
    emptyBytes += chunk.length;
    yield chunk;
  }
  const latest = (await listBackups(store)).at(-1);
  if (latest !== undefined && latest.bytes > emptyBytes) {
    throw new Error(
      `the cluster was never written to, but ${latest.name} has data. Restore it first, or use another location.`,
    );
  }
}

function checkKeep(keep: number | undefined, isSeries: boolean): void {
  if (keep === 0) {
    throw new CommandFailure('--keep must be at least 1. Omit it to keep all backups.', exitCodes.wrongUse);
  }
  if (keep !== undefined && !isSeries) {
    throw new CommandFailure(
      '--keep needs a directory or an S3 prefix. End the location with a slash.',
      exitCodes.wrongUse,
    );
  }
}
