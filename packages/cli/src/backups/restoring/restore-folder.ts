import { MalformedBytesError } from '../../../../../src/shared/lib/bytes.js';
import { BackupReader, keysIn } from '../../../../../src/backup-format/backup-reader.js';
import type { Context } from '../../command.js';
import { KeySchemas } from '../../config/key-schemas.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { prefixToRecover } from '../../recovery/folder-options.js';
import type { RecoveryFlags } from '../../recovery/folder-options.js';
import { findings, PastFolder } from '../../recovery/past-folder.js';

export interface FolderFlags extends RecoveryFlags {
  readonly prefix?: string;
}

/**
 * `raftctl restore --prefix`: restores the folder, or else the key of that name. It verifies the whole backup before the first write,
 * and holds only those keys in memory.
 */
export async function restoreFolder(
  context: Context<FolderFlags>,
  { file, bytes }: { readonly file: string; readonly bytes: AsyncIterable<Uint8Array> },
): Promise<void> {
  const { options } = context;
  const { prefix: name = '' } = options;
  const folder = new PastFolder(prefixToRecover(name, options), 'backup');
  const key = new PastFolder(name, 'backup', { isSingleKey: true });
  const schemas = await readBackup(bytes, [folder, key]).catch((error: unknown) => {
    throw error instanceof MalformedBytesError
      ? new CommandFailure(`${file}: ${error.message}. Nothing was changed.`, exitCodes.refused)
      : error;
  });
  if (folder.finding === key.finding && key.finding >= findings.expiring) {
    throw new CommandFailure(
      `The backup has both the key ${JSON.stringify(name)} and a folder of that name. Write ${JSON.stringify(folder.prefix)} for the folder, or add --literal for all keys that begin with that name. Nothing was changed.`,
      exitCodes.wrongUse,
    );
  }
  const found = key.finding > folder.finding ? key : folder;
  found.requireKeys({ place: `in ${file}`, remedy: 'Check the name of the folder or key, or use an earlier backup.' });
  await found.writeBack(context, schemas);
}

/** Gives each key to the first of `targets` that covers it. */
async function readBackup(bytes: AsyncIterable<Uint8Array>, targets: readonly PastFolder[]): Promise<KeySchemas> {
  const targetOf = (key: string): PastFolder | undefined => targets.find((target) => target.covers(key));
  const reader = new BackupReader({ nowMs: Date.now(), onLeftOut: (key) => targetOf(key)?.skip(key) });
  const startMs = performance.now();
  await reader.readAll(bytes, (block) => {
    readBlock(block, targetOf, startMs);
  });
  return new KeySchemas(
    (reader.schemas ?? []).map(({ scope, text }) => ({ ...scope, schema: JSON.parse(text) as unknown })),
  );
}

function readBlock(block: Uint8Array, targetOf: (key: string) => PastFolder | undefined, startMs: number): void {
  for (const { key, value, isBytes, ttlMs } of keysIn(block)) {
    targetOf(key)?.add(
      isBytes ? { key, bytes: Buffer.from(value) } : { key, json: Buffer.from(value).toString() },
      ttlMs === null ? null : startMs + ttlMs,
    );
  }
}
