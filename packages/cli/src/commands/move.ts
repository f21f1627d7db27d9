import { Option } from 'commander';
import type { Command } from 'commander';
import { withClient } from '../command.js';
import { documentOption, formats } from '../documents/formats.js';
import { exportHelp, importHelp } from '../help/import-export.js';
import { collect, folderName, isDirectory } from '../input.js';
import { exportKeys } from '../import-export/export.js';
import type { TreeFlags } from '../trees/import-tree.js';

export function addMoveCommands(program: Command): void {
  program
    .command('import <file>')
    .description('import an export, a directory, or a configuration file; - is standard input')
    .option('--prefix <folder>', 'import under this folder, and write only the keys that differ', folderName)
    .option('--prune', 'delete the keys under --prefix that the source lacks, except those with a lease or TTL')
    .addOption(
      new Option('--format <format>', 'with --prefix: how to read the file (default: detected)').choices([
        ...formats,
        'export',
      ]),
    )
    .addOption(documentOption())
    .option('--exclude <pattern>', 'skip these files of a directory, as .gitignore would; repeatable', collect)
    .option('--include-ignored', 'also import the files of a directory that Git ignores, and .env files')
    .option('-y, --yes', 'accept the warnings about a configuration file')
    .option('--diff', 'with --prefix: also show the old and new values')
    .option('--json', 'store files and etcd or Consul values that are valid JSON as JSON, not as strings')
    .option('--partial', 'accept an etcd export that lacks keys or all values, and skip keys that cannot be stored')
    .option(
      '--dry-run',
      'validate, also against the schemas, without writing; with --prefix, show the difference to the store',
    )
    .addHelpText('after', importHelp)
    .action(
      withClient<TreeFlags>(async (context, file = '') => {
        const { prefix, prune, format, document, exclude, diff } = context.options;
        if ((prefix ?? prune ?? format ?? document ?? exclude ?? diff) !== undefined || isDirectory(file)) {
          const { importTree } = await import('../trees/import-tree.js');
          await importTree(context, file);
        } else {
          const { importKeys } = await import('../import-export/import.js');
          await importKeys(context, file);
        }
      }),
    );
  program
    .command('export [prefix]')
    .description('print all permanent keys and their values as a JSON object')
    .addHelpText('after', exportHelp)
    .action(withClient(exportKeys));
}
