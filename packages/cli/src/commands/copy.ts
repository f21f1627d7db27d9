import type { Command } from 'commander';
import { asFolder, nameAt } from '../../../../src/shared/rules/folders.js';
import { CopyError, copyKeys, copyLimits } from '../../../client/src/index.js';
import type { CopyRequest } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { Doubts } from '../confirm.js';
import type { ConfirmFlags } from '../confirm.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { copyHelp, moveHelp } from '../help/keys.js';
import { warnOfSideEffects } from '../import-export/copy-warnings.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import { showProgress } from '../output/progress.js';

type CopyFlags = Pick<CopyRequest, 'prefix' | 'overwrite' | 'inSteps'> & ConfirmFlags;

export function addCopyCommands(program: Command): void {
  for (const [name, verb, keysMax] of [
    ['cp', 'copy', copyLimits.copyKeysMax],
    ['mv', 'move', copyLimits.moveKeysMax],
  ] as const) {
    program
      .command(`${name} <key> <destination>`)
      .description(`${verb} a key or a folder atomically`)
      .option('--prefix', `${verb} the contents of one folder into another: app means app/`)
      .option('--overwrite', 'accept an existing destination, and replace keys of the same name')
      .option('--in-steps', `accept more than ${keysMax} keys or ${copyLimits.bytesMax / 2 ** 20} MiB; not atomic`)
      .option('-y, --yes', 'accept that a value is no longer concealed, or that a permanent key expires')
      .addHelpText('after', verb === 'move' ? moveHelp : copyHelp)
      .action(
        withClient<CopyFlags>((context, from = '', to = '') =>
          copy(context, requestOf({ from, to, move: verb === 'move' }, context.options)),
        ),
      );
  }
}

function requestOf({ from, to, move }: CopyRequest, { prefix, overwrite, inSteps }: CopyFlags): CopyRequest {
  if (prefix === true) {
    return { from: asFolder(from), to: asFolder(to), move, prefix, overwrite, inSteps };
  }
  return { from, to: nameAt({ from, to }), move, overwrite };
}

/** `raftctl cp` and `raftctl mv`. */
export async function copy(context: Context<CopyFlags>, request: CopyRequest): Promise<void> {
  const { client, output } = context;
  try {
    const doubts = new Doubts(context);
    await warnOfSideEffects(client, request, doubts);
    await doubts.settle();
    await carryOut(context, request);
  } catch (error) {
    if (error instanceof CopyError && error.reason === 'partial') {
      // Unlike the error, a note is also printed after Ctrl-C.
      output.note(`${error.message} To continue, run the command again with --overwrite.`);
    }
    throw error instanceof CopyError ? explained(error, request) : error;
  }
}

async function carryOut({ client, output, interruption }: Context<CopyFlags>, request: CopyRequest): Promise<void> {
  const verb = request.move === true ? 'Moved' : 'Copied';
  const progress = request.inSteps === true ? await showProgress(verb, 'keys', null) : null;
  let shown = 0;
  const onProgress: CopyRequest['onProgress'] = ({ done }) => {
    progress?.add(done - shown);
    shown = done;
  };
  let first: { readonly from: string; readonly to: string } | undefined;
  const onCopied: CopyRequest['onCopied'] = ({ source, key }) => {
    first ??= request.prefix === true ? { from: source.key, to: key } : undefined;
  };
  const running = copyKeys(client, { ...request, onProgress, onCopied, signal: interruption() });
  const copied = await running.finally(() => progress?.stop());
  const steps = copied.steps > 1 ? ` in ${copied.steps} steps` : '';
  const example = first === undefined ? '' : `, such as ${JSON.stringify(first.from)} to ${JSON.stringify(first.to)}`;
  await output.result({ ...copied, first }, () => inLine(`${verb} ${counted(copied.keys, 'key')}${steps}${example}`));
}

function explained({ reason, message, cause }: CopyError, { prefix, move }: CopyRequest): CommandFailure {
  switch (reason) {
    case 'missing':
      return new CommandFailure(
        prefix === true ? message : `${message} For a folder, add --prefix.`,
        exitCodes.notFound,
      );
    case 'exists':
      return new CommandFailure(`${message} Add --overwrite to replace keys of the same name.`, exitCodes.refused);
    case 'tooLarge':
      return new CommandFailure(`${message} Add --in-steps to use several transactions.`, exitCodes.refused);
    case 'invalid':
      return new CommandFailure(message, exitCodes.wrongUse);
    case 'locked':
    case 'changed':
      return new CommandFailure(message, exitCodes.refused);
    case 'partial':
      return partialFailure(`The ${move === true ? 'move' : 'copy'} is incomplete`, cause);
  }
}
