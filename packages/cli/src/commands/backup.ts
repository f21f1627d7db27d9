import { Option } from 'commander';
import type { Command } from 'commander';
import { withLocation } from '../backups/location.js';
import { restore } from '../backups/restore.js';
import type { S3Flags } from '../backups/s3-client.js';
import type { SaveFlags } from '../backups/save.js';
import { listBackups } from '../backups/series.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { levelOption, wholeNumber } from '../input.js';
import { tableOf } from '../output/table.js';

const locations = `
Locations:
  FILE, s3://BUCKET/PREFIX/NAME.backup   one backup
  DIRECTORY/, s3://BUCKET/PREFIX         a series of backups named raftdb-TIMESTAMP.backup

S3 uses the standard AWS settings, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_PROFILE.`;

export function addBackupCommands(program: Command): void {
  addS3Options(program.command('backup <location>'))
    .description('back up all keys to a file, a directory or S3; - is standard output')
    .option('--keep <count>', 'afterwards, delete all but this many backups of this cluster in the series', wholeNumber)
    .option('--force', 'save even if that replaces or supersedes a backup with data that this cluster lacks')
    .addOption(levelOption())
    .action(
      withClient<SaveFlags>(async (context, location) => {
        const { save } = await import('../backups/save.js');
        await save(context, location);
      }),
    );
  addS3Options(program.command('backups <location>'))
    .description('list the backups in a directory or S3 prefix, oldest first')
    .action(withClient(list));
  addS3Options(program.command('restore <location>'))
    .description('replace ALL keys with those of a backup; LOCATION/latest is the newest of a series')
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--idempotency-key <key>', 'a rerun with the same key and backup does not restore again')
    .action(withClient(restore));
}

function addS3Options(command: Command): Command {
  const addressing = 'bucket addressing (default: path with a custom endpoint, otherwise virtual)';
  return command
    .option('--s3-endpoint <url>', 'S3-compatible server (default: AWS_ENDPOINT_URL, otherwise AWS)')
    .addOption(new Option('--s3-addressing <style>', addressing).choices(['path', 'virtual']))
    .addHelpText('after', locations);
}

function list({ output, options, interruption }: Context<S3Flags>, location = ''): Promise<void> {
  return withLocation(location, { ...options, signal: interruption() }, async ({ store, name }) => {
    if (name !== null) {
      throw new CommandFailure(`${location} is not a directory or an S3 prefix.`, exitCodes.wrongUse);
    }
    const backups = (await listBackups(store)).map((backup) => ({ ...backup, file: store.locate(backup.name) }));
    const rows = backups.map(({ file, bytes }) => [file, bytes]);
    await output.result(backups, () => tableOf(['BACKUP', 'BYTES'], rows));
  });
}
