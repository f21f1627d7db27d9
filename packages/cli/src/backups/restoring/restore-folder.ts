import { MalformedBytesError } from '../../../../../src/lib/bytes.js';
import { BackupReader } from '../../../../../src/services/backup/backup-reader.js';
import { RecordReader } from '../../../../../src/state-machine/index.js';
import type { JsonSchema } from '../../../../client/src/index.js';
import type { Context } from '../../command.js';
import { KeySchemas } from '../../config/key-schemas.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { prefixToRecover } from '../../recovery/folder-options.js';
import type { RecoveryFlags } from '../../recovery/folder-options.js';
import { PastFolder } from '../../recovery/past-folder.js';

export interface FolderFlags extends RecoveryFlags {
  readonly prefix?: string;
}

/** `raftctl restore --prefix`. It verifies the whole backup before the first write, and holds only the folder in memory. */
export async function restoreFolder(
  context: Context<FolderFlags>,
  { file, bytes }: { readonly file: string; readonly bytes: AsyncIterable<Uint8Array> },
): Promise<void> {
  const { options } = context;
  const folder = new PastFolder(prefixToRecover(options.prefix ?? '', options), 'backup');
  const schemas = await readBackup(bytes, folder).catch((error: unknown) => {
    throw error instanceof MalformedBytesError
      ? new CommandFailure(`${file}: ${error.message}. Nothing was changed.`, exitCodes.refused)
      : error;
  });
  folder.requireKeys({
    place: `in ${file}`,
    remedy: 'Check the prefix, add --literal if it is not a folder, or use an earlier backup.',
  });
  await folder.writeBack(context, schemas);
}

async function readBackup(bytes: AsyncIterable<Uint8Array>, folder: PastFolder): Promise<KeySchemas> {
  const reader = new BackupReader({
    onLeftOut: (key) => {
      if (key.startsWith(folder.prefix)) {
        folder.skip(key);
      }
    },
  });
  await reader.readAll(bytes, (block) => {
    readBlock(block, folder);
  });
  return new KeySchemas(
    (reader.schemas ?? []).map(({ scope, isNested, text }) => ({
      ...scope,
      nested: isNested,
      schema: JSON.parse(text) as JsonSchema,
    })),
  );
}

/** @param block - Permanent keys, which `BackupReader` has checked against the revision and level of the backup. */
function readBlock(block: Uint8Array, folder: PastFolder): void {
  const record = new RecordReader(block, { revision: Infinity, level: Infinity });
  while (!record.isAtEnd) {
    record.next();
    const { key, extra } = record;
    if (key.startsWith(folder.prefix)) {
      const bytes = Buffer.from(record.value);
      folder.add(extra?.isBytes === true ? { key, bytes } : { key, json: bytes.toString() });
    }
  }
}
