import { InvalidArgumentError, Option } from 'commander';
import type { Command } from 'commander';
import { withClient } from '../command.js';
import type { DiffFlags } from '../config/diff.js';
import type { ApplyFlags } from '../config/documents.js';
import type { ExecFlags } from '../config/exec.js';
import type { SetFlags } from '../config/set-member.js';
import type { RollbackFlags } from '../config/versions.js';
import { documentOption, formats } from '../documents/formats.js';
import { applyHelp, configGetHelp, configHelp, configSetHelp, diffHelp, rollbackHelp } from '../help/config.js';
import { execHelp, syncHelp } from '../help/other-programs.js';
import { collect, wholeNumber } from '../input.js';
import { requireSeparator } from '../job/child.js';
import { addFolderOptions, refuseFolderFlags } from '../recovery/folder-options.js';
import type { RecoveryFlags } from '../recovery/folder-options.js';
import type { SyncFlags } from '../sync/installer.js';

const dryRunHelp = 'only show the difference; exits with 4 if a schema or the permissions refuse the write';
const valuesHelp = 'show the old and new values also if the output is not a terminal';

export function addConfigCommands(program: Command): void {
  const config = program
    .command('config')
    .description('manage a configuration document, which is stored in one key')
    .addHelpText('after', configHelp);
  config
    .command('apply <key> <file...>')
    .description('merge files, replace the document with the result, and show the difference')
    .option('--dry-run', dryRunHelp)
    .addOption(new Option('--format <format>', 'how to read the files (default: detected)').choices(formats))
    .addOption(documentOption())
    .option('--diff', valuesHelp)
    .option('-y, --yes', 'accept the warnings about the files, such as a name without a value that deletes values')
    .addHelpText('after', applyHelp)
    .action(
      withClient<ApplyFlags>(async (context, key = '', ...files) => {
        const { applyFiles } = await import('../config/documents.js');
        await applyFiles(context, key, files as string[]);
      }),
    );
  config
    .command('get <key> [path]')
    .description('print the document, or one of its fields')
    .addHelpText('after', configGetHelp)
    .action(
      withClient(async (context, key = '', path = '') => {
        const { getMember } = await import('../config/documents.js');
        await getMember(context, { key, path });
      }),
    );
  config
    .command('set <key> <path> <value>')
    .description('set one field and keep the others; the value - is standard input')
    .option('--json', 'store the value as JSON, not as a string')
    .option('--diff', valuesHelp)
    .option('-y, --yes', 'accept that the fields of a deleted document are lost, or that a field gets another type')
    .option('--dry-run', dryRunHelp)
    .addHelpText('after', configSetHelp)
    .action(
      withClient<SetFlags>(async (context, key = '', path = '', value = '') => {
        const { setMember } = await import('../config/set-member.js');
        await setMember(context, { key, path }, value);
      }),
    );
  config
    .command('diff <key> <other-key>')
    .description('show the changes that turn the first document into the second')
    .option('--diff', valuesHelp)
    .addHelpText('after', diffHelp)
    .action(
      withClient<DiffFlags>(async (context, from = '', to = '') => {
        const { diffKeys } = await import('../config/documents.js');
        await diffKeys(context, { from, to });
      }),
    );
  addProgramCommands(config);
  addRollbackCommand(program);
}

function addRollbackCommand(program: Command): void {
  const rollback = program
    .command('rollback <key>')
    .description('write the earlier values of a key or a folder again, and show the difference')
    .requiredOption(
      '--to <revision>',
      'a revision from `raftctl history KEY`, or the one before a deletion',
      wholeNumber,
    )
    .option('--prefix', 'treat the key as a folder; `raftctl ls --deleted FOLDER` finds its deletions')
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'restore a single key as a permanent one although it may have had a lease or TTL')
    .addHelpText('after', rollbackHelp);
  addFolderOptions(rollback).action(
    withClient<RollbackFlags & RecoveryFlags & { readonly prefix?: boolean }>(async (context, key = '') => {
      if (context.options.prefix === true) {
        const { rollBackFolder } = await import('../recovery/rollback-folder.js');
        await rollBackFolder(context, key);
      } else {
        refuseFolderFlags({ ...context.options, diff: undefined });
        const { rollBack } = await import('../config/versions.js');
        await rollBack(context, key);
      }
    }),
  );
}

/** For programs that have no client. */
function addProgramCommands(config: Command): void {
  config
    .command('sync <key> [command...]')
    .usage('[options] <key> --out <file> [-- command...]')
    .description('keep a file equal to a key, and run a command after each change')
    .requiredOption('--out <file>', 'the file to replace')
    .option('--check <program>', "replace the file only if this program accepts the new one, such as 'nginx -t -c'")
    .option('--mode <octal>', "the file's permissions (default: its current ones, or 600 for a new file)", fileMode)
    .option('--once', 'write the file, run the command and exit')
    .option('--kill-after <time>', 'kill a check or command that runs longer than this', '1m')
    .addHelpText('after', syncHelp)
    .action(
      withClient<SyncFlags>(async (context, key = '', ...command) => {
        requireSeparator(`config sync ${key} --out ${context.options.out}`, command);
        const { syncFile } = await import('../sync/sync.js');
        await syncFile(context, key, command as string[]);
      }),
    );
  config
    .command('exec <key> <command...>')
    .usage('[options] <key> -- <command...>')
    .description('run a command with the fields of a document as environment variables')
    .option('--env-prefix <prefix>', 'begin the name of each variable with this prefix, such as APP_')
    .option('--names <names>', 'pass only these comma-separated fields, which must exist; can be repeated', collect)
    .addHelpText('after', execHelp)
    .action(
      withClient<ExecFlags>(async (context, key = '', ...command) => {
        requireSeparator(`config exec ${key}`, command);
        const { execWithDocument } = await import('../config/exec.js');
        process.exitCode = await execWithDocument(context, key, command as string[]);
      }),
    );
}

function fileMode(text: string): number {
  const [, digits] = /^(?:0o?)?([0-7]{3})$/i.exec(text) ?? [];
  if (digits === undefined) {
    throw new InvalidArgumentError('Expected three octal digits, such as 644.');
  }
  return Number.parseInt(digits, 8);
}
