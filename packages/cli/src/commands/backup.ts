import { InvalidArgumentError, Option } from 'commander';
import type { Command } from 'commander';
import { revisionBump, revisionBumpMax } from '../../../../src/shared/rules/revision-bump.js';
import { defaultMaxAge, list } from '../backups/list.js';
import type { RestoreFlags } from '../backups/restoring/restore.js';
import type { SaveFlags } from '../backups/saving/save.js';
import { withClient } from '../command.js';
import { backupHelp, backupsHelp, restoreHelp } from '../help/backups.js';
import { collect, folderName, levelOption, wholeNumber } from '../input.js';
import { addFolderOptions } from '../recovery/folder-options.js';

export function addBackupCommands(program: Command): void {
  addS3Options(program.command('backup <location>'))
    .description('back up all keys to a file, a directory or S3; - is standard output')
    .option('--recipient <key>', 'encrypt to this age public key, and include the tokens; can be repeated', collect)
    .option('--allow-plain', 'back up an encrypted store without --recipient')
    .option('--keep <count>', 'afterwards, delete all but this many backups of this cluster in the series', wholeNumber)
    .option('--force', 'save even if that replaces or supersedes an encrypted backup, or data that this cluster lacks')
    .addOption(levelOption())
    .addHelpText('after', backupHelp)
    .action(
      withClient<SaveFlags>(async (context, location) => {
        const { save } = await import('../backups/saving/save.js');
        await save(context, location);
      }),
    );
  addS3Options(program.command('backups <location>'))
    .description('list the backups in a directory or S3 prefix, oldest first')
    .option('--check', 'exit with 1 unless the newest is young, has data and is whole, and with 3 if there is none')
    .option('--max-age <time>', `how old the newest may be (default: ${defaultMaxAge})`)
    .addOption(identityFileOption())
    .addHelpText('after', backupsHelp)
    .action(withClient(list));
  addRestoreCommand(program);
}

function addRestoreCommand(program: Command): void {
  const command = addS3Options(program.command('restore <location>'))
    .description(
      'replace ALL keys, or one folder or key, with those of a backup; LOCATION/latest is the newest of a series',
    )
    .addOption(identityFileOption())
    .option('--tokens', 'also restore the tokens of an encrypted backup')
    .option('--tokens-only', 'restore the tokens, and leave the keys as they are')
    .option('--bump-revision <number>', `raise the revision by at least this much (default: ${revisionBump})`, bumpOf)
    .option('--allow-open', 'restore the backup of a secured cluster into one that requires no token')
    .option('--dry-run', 'verify the backup and show what would be restored')
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--idempotency-key <key>', 'a rerun with the same key, backup and bump does not restore again')
    .addOption(
      new Option('--prefix <folder>', 'restore only this folder, or else this key, by ordinary writes')
        .argParser(folderName)
        .conflicts(['tokens', 'tokensOnly', 'bumpRevision', 'idempotencyKey']),
    )
    .addHelpText('after', restoreHelp);
  addFolderOptions(command).action(
    withClient<RestoreFlags>(async (context, location) => {
      const { restore } = await import('../backups/restoring/restore.js');
      await restore(context, location);
    }),
  );
}

function identityFileOption(): Option {
  const description = 'decrypt with a private key in this file, as age-keygen writes it; can be repeated';
  return new Option('--identity-file <file>', description).argParser(collect);
}

function bumpOf(text: string): number {
  const bump = wholeNumber(text);
  if (bump < 1 || bump > revisionBumpMax) {
    throw new InvalidArgumentError(`Expected a number from 1 to ${revisionBumpMax}.`);
  }
  return bump;
}

function addS3Options(command: Command): Command {
  const addressing = 'bucket addressing (default: path with a custom endpoint, otherwise virtual)';
  return command
    .option('--s3-endpoint <url>', 'S3-compatible server (default: AWS_ENDPOINT_URL, otherwise AWS)')
    .addOption(new Option('--s3-addressing <style>', addressing).choices(['path', 'virtual']));
}
