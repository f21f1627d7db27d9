import { durationMs } from '../../../client/src/duration.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { tableOf } from '../output/table.js';
import type { CheckOptions } from './check.js';
import { withLocation } from './location.js';
import type { S3Flags } from './s3-client.js';
import { listBackups } from './series.js';

export interface ListFlags extends S3Flags {
  readonly check?: true;
  readonly maxAge?: string;
  readonly identityFile?: readonly string[];
}

/** Suits a nightly backup, and allows for its run time and a change of the clocks. */
export const defaultMaxAge = '26h';

/** `raftctl backups`. */
export async function list({ output, options, interruption }: Context<ListFlags>, location = ''): Promise<void> {
  const checkOptions = await checkOptionsOf(options);
  await withLocation(location, { ...options, signal: interruption() }, async ({ store, name }) => {
    if (name !== null) {
      throw new CommandFailure(`${location} is not a directory or an S3 prefix.`, exitCodes.wrongUse);
    }
    const backups = (await listBackups(store)).map((backup) => ({ ...backup, file: store.locate(backup.name) }));
    const rows = backups.map(({ file, bytes }) => [file, bytes]);
    await output.result(backups, () => tableOf(['BACKUP', 'BYTES'], rows));
    if (checkOptions !== null) {
      const { file, isLabelOnly } = await (await import('./check.js')).checkNewest(store, checkOptions);
      output.note(
        isLabelOnly
          ? `${file} is young enough, and its label says that it has data. Only the label was checked: pass --identity-file to check that it is whole.`
          : `${file} is young enough, has data and is whole.`,
      );
    }
  });
}

/** Null without `--check`. */
async function checkOptionsOf({ check, maxAge, identityFile }: ListFlags): Promise<CheckOptions | null> {
  if (check === undefined) {
    if (maxAge !== undefined || identityFile !== undefined) {
      throw new CommandFailure('--max-age and --identity-file need --check.', exitCodes.wrongUse);
    }
    return null;
  }
  return {
    ageMsMax: durationMs('--max-age', maxAge ?? defaultMaxAge),
    decrypt: identityFile && (await (await import('./age/decrypt.js')).decryptWith(identityFile)),
  };
}
