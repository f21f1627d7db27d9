import { Option } from 'commander';
import type { Command } from 'commander';
import { withClient } from '../command.js';
import type { ApplyFlags, SetFlags } from '../config/documents.js';
import type { RollbackFlags } from '../config/versions.js';
import { documentOption, formats } from '../documents/formats.js';
import { wholeNumber } from '../input.js';

const dryRunHelp = 'only show the difference; exits with 4 if a schema or the permissions refuse the write';
const pathNotes = '\nA path is dotted, such as db.hosts.0, or a JSON Pointer, such as /limits/~1login.';
const applyNotes = `
Files are YAML, JSON (also with comments), .env or .properties; - is standard input.
Later files override earlier ones: objects merge, arrays replace, and null deletes a member.`;

export function addConfigCommands(program: Command): void {
  const config = program.command('config').description('manage a configuration document, which is stored in one key');
  config
    .command('apply <key> <file...>')
    .description('merge files, replace the document with the result, and show the difference')
    .option('--dry-run', dryRunHelp)
    .addOption(new Option('--format <format>', 'how to read the files (default: detected)').choices(formats))
    .addOption(documentOption())
    .addHelpText('after', applyNotes)
    .action(
      withClient<ApplyFlags>(async (context, key = '', ...files) => {
        const { applyFiles } = await import('../config/documents.js');
        await applyFiles(context, key, files as string[]);
      }),
    );
  config
    .command('get <key> [path]')
    .description('print the document, or one of its members')
    .addHelpText('after', pathNotes)
    .action(
      withClient(async (context, key = '', path = '') => {
        const { getMember } = await import('../config/documents.js');
        await getMember(context, { key, path });
      }),
    );
  config
    .command('set <key> <path> <value>')
    .description('set one member and keep the others; the value - is standard input')
    .option('--json', 'store the value as JSON, not as a string')
    .option('--dry-run', dryRunHelp)
    .addHelpText('after', pathNotes)
    .action(
      withClient<SetFlags>(async (context, key = '', path = '', value = '') => {
        const { setMember } = await import('../config/documents.js');
        await setMember(context, { key, path }, value);
      }),
    );
  config
    .command('diff <key> <other-key>')
    .description('show the changes that turn the first document into the second')
    .action(
      withClient(async (context, from = '', to = '') => {
        const { diffKeys } = await import('../config/documents.js');
        await diffKeys(context, { from, to });
      }),
    );
  program
    .command('rollback <key>')
    .description('write an earlier value of a key again, and show the difference')
    .requiredOption('--to <revision>', 'a revision from `raftctl history KEY`', wholeNumber)
    .option('--dry-run', dryRunHelp)
    .action(
      withClient<RollbackFlags>(async (context, key = '') => {
        const { rollBack } = await import('../config/versions.js');
        await rollBack(context, key);
      }),
    );
}
