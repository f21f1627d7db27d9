import type { Command } from 'commander';
import { whyPrefixIsOpen } from '../../../../src/shared/rules/open-prefix.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { deleteHelp } from '../help/keys.js';
import { inLine } from '../output/escape.js';
import { refuseFolderFlags } from '../recovery/folder-options.js';
import { noteUndo } from '../recovery/undo.js';

interface DeleteFlags {
  readonly prefix?: boolean;
  readonly literal?: boolean;
}

export function addDeleteCommand(program: Command): void {
  program
    .command('del <key...>')
    .aliases(['delete', 'rm'])
    .description('delete keys, or all keys with a prefix')
    .option('--prefix', 'treat each key as a prefix, such as shop/')
    .option('--literal', 'with --prefix: accept a prefix such as shop, which includes shop-admin/')
    .option('-y, --yes', 'has no effect, because del asks nothing')
    .addHelpText('after', deleteHelp)
    .action(withClient<DeleteFlags>((context, ...operands) => deleteKeys(context, operands as string[])));
}

/** Each operand is a write of its own. */
export async function deleteKeys(context: Context<DeleteFlags>, operands: readonly string[]): Promise<void> {
  checkOperands(operands, context.options);
  const { client, output, options } = context;
  const matched: { readonly prefix: string; readonly revision: number; readonly keyCount: number }[] = [];
  let deleted = 0;
  let failure: CommandFailure | undefined;
  for (const key of operands) {
    try {
      const result = await (options.prefix === true ? client.deletePrefix(key, { literal: true }) : client.delete(key));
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

/** Before the first deletion, so that a refused command changes nothing. */
function checkOperands(operands: readonly string[], { prefix, literal }: DeleteFlags): void {
  if (prefix !== true) {
    refuseFolderFlags({ literal });
    return;
  }
  for (const operand of operands) {
    if (operand === '') {
      throw new CommandFailure('A prefix must not be empty. Nothing was changed.', exitCodes.wrongUse);
    }
    refuseOpenPrefix(operand, { literal });
  }
}

/** For a prefix that is about to be deleted. @throws CommandFailure. */
export function refuseOpenPrefix(prefix: string, { literal }: Pick<DeleteFlags, 'literal'>): void {
  const reason = literal === true ? null : whyPrefixIsOpen(prefix);
  if (reason !== null) {
    throw new CommandFailure(inLine(`${reason}, or add --literal. Nothing was changed.`), exitCodes.wrongUse);
  }
}
