import type { Command } from 'commander';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { confirm, shouldAsk } from '../confirm.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { deleteHelp } from '../help/keys.js';
import { asFolder } from '../input.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import { noteUndo } from '../recovery/undo.js';

interface DeleteFlags {
  readonly prefix?: boolean;
  readonly yes?: boolean;
}

export function addDeleteCommand(program: Command): void {
  program
    .command('del <key...>')
    .aliases(['delete', 'rm'])
    .description('delete keys, or all keys with a prefix')
    .option('--prefix', 'treat each key as a prefix: shop also matches shop-admin/, and shop/ does not')
    .option('-y, --yes', 'at a terminal, do not ask if a prefix matches keys outside its folder')
    .addHelpText('after', deleteHelp)
    .action(
      withClient<DeleteFlags>(async (context, ...operands) => {
        if (context.options.prefix === true && shouldAsk(context.options)) {
          await confirmOutsideFolders(context, operands as string[]);
        }
        await deleteKeys(context, operands as string[]);
      }),
    );
}

/** Each operand is a write of its own. */
export async function deleteKeys(context: Context<DeleteFlags>, operands: readonly string[]): Promise<void> {
  const { client, output, options } = context;
  const matched: { readonly prefix: string; readonly revision: number; readonly keyCount: number }[] = [];
  let deleted = 0;
  let failure: CommandFailure | undefined;
  for (const key of operands) {
    try {
      const result = await (options.prefix === true ? client.deletePrefix(key) : client.delete(key));
      deleted += result.deleted;
      if (result.deleted > 0) {
        matched.push({ prefix: key, revision: result.revision - 1, keyCount: result.deleted });
      }
    } catch (error) {
      if (deleted === 0) {
        throw error;
      }
      const names = matched.map(({ prefix }) => JSON.stringify(prefix)).join(', ');
      const applied = `${options.prefix === true ? 'the keys under ' : ''}${names}`;
      failure = partialFailure(`Deleted ${applied}, then stopped at ${JSON.stringify(key)}`, error);
      break;
    }
  }
  // Only now, because a later deletion can push an earlier one out of the history.
  for (const undo of options.prefix === true ? matched : []) {
    await noteUndo(context, undo);
  }
  if (failure !== undefined) {
    throw failure;
  }
  await output.result({ deleted }, () => `${deleted} deleted`);
  if (deleted === 0) {
    throw new CommandFailure('No key matched.', exitCodes.notFound);
  }
}

async function confirmOutsideFolders({ client }: Context<unknown>, prefixes: readonly string[]): Promise<void> {
  const read = { level: 'consistent' } as const;
  for (const prefix of prefixes.filter((each) => each !== asFolder(each))) {
    const folder = asFolder(prefix);
    const { items, prefixes: folders } = await client.page(prefix, {
      ...read,
      delimiter: '/',
      keysOnly: true,
      pageSize: 2,
    });
    const example = [...folders, ...items.map(({ key }) => key)].find((name) => name !== folder);
    if (example !== undefined) {
      const outside = (await client.count(prefix, read)) - (await client.count(folder, read));
      await confirm(
        inLine(
          `This deletes ${counted(outside, 'key')} outside the folder ${JSON.stringify(folder)}, such as ${JSON.stringify(example)}.`,
        ),
      );
    }
  }
}
