import type { Command } from 'commander';
import { withClient } from '../command.js';
import { exportKeys } from '../moving/export.js';
import type { ImportFlags } from '../moving/import.js';

export function addMoveCommands(program: Command): void {
  program
    .command('import <file>')
    .description('import the output of raftctl export, etcdctl get -w json or consul kv export; - is standard input')
    .option('--json', 'store etcd and Consul values that are valid JSON as JSON, not as strings')
    .option('--partial', 'accept an etcd export that was cut short by --limit, or has only empty values')
    .option('--dry-run', 'validate the file without writing')
    .action(
      withClient<ImportFlags>(async (context, file = '') => {
        const { importKeys } = await import('../moving/import.js');
        await importKeys(context, file);
      }),
    );
  program
    .command('export [prefix]')
    .description('print all permanent keys and their values as a JSON object')
    .action(withClient(exportKeys));
}
