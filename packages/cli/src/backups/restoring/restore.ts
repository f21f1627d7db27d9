import type { Context } from '../../command.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { refuseFolderFlags } from '../../recovery/folder-options.js';
import { findBackup } from './find-backup.js';
import { withLocation } from '../location.js';
import { refuseOpenCluster, warnIfOpen } from './open-guard.js';
import { restoreAll } from './restore-all.js';
import type { RestoreAllFlags } from './restore-all.js';
import { restoreFolder } from './restore-folder.js';
import type { FolderFlags } from './restore-folder.js';
import type { S3Flags } from '../s3-client.js';
import { StoredBackup } from './stored-backup.js';

export interface RestoreFlags extends S3Flags, RestoreAllFlags, FolderFlags {
  readonly identityFile?: readonly string[];
}

/** `raftctl restore`. */
export async function restore(context: Context<RestoreFlags>, source = ''): Promise<void> {
  const { output, options, interruption } = context;
  checkUse(source, options);
  await withLocation(source, { ...options, signal: interruption(), allowsLatest: true }, async (location) => {
    const backup = new StoredBackup(location.store, await findBackup(location, output), options.identityFile);
    const tokens = await backup.readTokens();
    if (options.identityFile !== undefined && !backup.isEncrypted) {
      output.note(`Warning: ${backup.file} is not encrypted.`);
    }
    if (tokens?.areRequired === true && options.allowOpen !== true) {
      await refuseOpenCluster(context);
    }
    if (options.prefix === undefined) {
      await restoreAll(context, backup, tokens?.all ?? null);
      await warnIfOpen(context);
    } else {
      await restoreFolder(context, { file: backup.file, bytes: backup.read() });
    }
  });
}

function checkUse(source: string, options: RestoreFlags): void {
  if (source === '-') {
    throw new CommandFailure(
      'A restore cannot read standard input, because a retry sends the backup again. Save it to a file, and restore that.',
      exitCodes.wrongUse,
    );
  }
  if (options.prefix === undefined) {
    refuseFolderFlags(options);
  }
}
