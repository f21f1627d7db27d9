import { InvalidArgumentError } from 'commander';
import type { Command } from 'commander';
import { sizeText } from '../../../../src/shared/lib/size-text.js';
import type { FolderUsage, PrefixLimit, UsageReport } from '../../../../src/shared/protocol/usage.js';
import { limitBound } from '../../../../src/shared/rules/limit-amount.js';
import { whyRuleIsDoubtful } from '../../../../src/shared/rules/open-prefix.js';
import type { ReadOptions } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { duHelp, limitSetHelp } from '../help/usage.js';
import { levelOption, wholeNumber } from '../input.js';
import { deleteLimit, limitCell, limitReport, listLimits, putLimit, readUsage } from '../limits.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import { tableOf } from '../output/table.js';

interface DuFlags extends Pick<ReadOptions, 'level'> {
  readonly delimiter?: string;
  readonly limit: number;
}

interface SetFlags {
  readonly maxBytes?: number | 'none';
  readonly maxKeys?: number | 'none';
  readonly literal?: boolean;
}

export function addUsageCommands(program: Command): void {
  program
    .command('du [prefix]')
    .description('show the keys and bytes of each folder, largest first')
    .option('--delimiter <text>', 'what ends the name of a folder (default: /)')
    .option('--limit <count>', 'list this many folders', wholeNumber, 100)
    .addOption(levelOption())
    .addHelpText('after', duHelp)
    .action(withClient<DuFlags>(showUsage));
  const limit = program.command('limit').alias('limits').description('limit the bytes and keys of a prefix');
  const bound =
    (of: 'bytes' | 'keys') =>
    (text: string): SetFlags['maxBytes'] => {
      try {
        return limitBound(text, of) ?? 'none';
      } catch (error) {
        throw new InvalidArgumentError((error as RangeError).message);
      }
    };
  limit
    .command('set <prefix>')
    .description('set or change a limit; a bound that you leave out stays')
    .option('--max-bytes <size>', 'most bytes, such as 100MiB, or none', bound('bytes'))
    .option('--max-keys <count>', 'most keys, or none', bound('keys'))
    .option('--literal', 'accept a prefix such as shop, which includes shop-admin/, or one that contains *')
    .addHelpText('after', limitSetHelp)
    .action(withClient<SetFlags>(setLimit));
  limit
    .command('list', { isDefault: true })
    .alias('ls')
    .description('list the limits with their usage')
    .addOption(levelOption())
    .action(withClient<Pick<ReadOptions, 'level'>>(showLimits));
  limit
    .command('del <prefix>')
    .aliases(['delete', 'rm'])
    .description('remove a limit; the keys stay')
    .action(withClient(removeLimit));
}

async function showUsage({ client, options, output }: Context<DuFlags>, prefix = ''): Promise<void> {
  const { delimiter, limit, level } = options;
  const report = await readUsage(client, { prefix, delimiter, limit, level });
  if (report.partial) {
    output.note('Only the keys that this token may read are counted.');
  }
  await output.result(report, async () => {
    const limits = new Map((await listLimits(client, level)).map((each) => [each.prefix, limitCell(each)]));
    const rowOf = (usage: FolderUsage, name = usage.prefix): unknown[] => [
      sizeText(usage.bytes),
      usage.keys,
      limits.get(usage.prefix),
      name,
    ];
    const rows = report.folders.map((folder) => rowOf(folder));
    return tableOf(['SIZE', 'KEYS', 'LIMIT', 'FOLDER'], [...rows, ...restRows(report), rowOf(report, '(total)')]);
  });
}

/** The keys outside the listed folders, if there are any. */
function restRows({ keys, bytes, folders, folderCount }: UsageReport): unknown[][] {
  const restOf = (total: number, part: 'keys' | 'bytes'): number =>
    folders.reduce((rest, folder) => rest - folder[part], total);
  const further = folderCount > folders.length ? `${counted(folderCount - folders.length, 'more folder')}, and ` : '';
  const restKeys = restOf(keys, 'keys');
  return restKeys === 0 ? [] : [[sizeText(restOf(bytes, 'bytes')), restKeys, null, `(${further}keys in no folder)`]];
}

async function setLimit({ client, options, output }: Context<SetFlags>, prefix = ''): Promise<void> {
  const present = (await listLimits(client)).find((each) => each.prefix === prefix);
  if (present === undefined && options.literal !== true) {
    refuseDoubtful(prefix);
  }
  const status = await putLimit(client, { prefix, ...boundsOf(options, present), managed: present?.managed ?? false });
  if (status.managed) {
    output.note(
      'The Helm chart manages this limit, and sets it back at its next upgrade unless you change prefixLimits.',
    );
  }
  await output.result(status, () => inLine(limitReport(status)));
}

function refuseDoubtful(prefix: string): void {
  const reason = whyRuleIsDoubtful(prefix);
  if (reason !== null) {
    throw new CommandFailure(inLine(`${reason}, or add --literal. Nothing was changed.`), exitCodes.wrongUse);
  }
}

/** A flag that is left out keeps the present bound. */
function boundsOf(options: SetFlags, present?: PrefixLimit): Pick<PrefixLimit, 'maxBytes' | 'maxKeys'> {
  const boundOf = (given: SetFlags['maxBytes'], kept: number | null = null): number | null =>
    given === 'none' ? null : (given ?? kept);
  const [maxBytes, maxKeys] = [
    boundOf(options.maxBytes, present?.maxBytes),
    boundOf(options.maxKeys, present?.maxKeys),
  ];
  if ((options.maxBytes ?? options.maxKeys) === undefined || (maxBytes ?? maxKeys) === null) {
    throw new CommandFailure(
      'A limit needs --max-bytes, --max-keys or both. `raftctl limit del` removes one.',
      exitCodes.wrongUse,
    );
  }
  return { maxBytes, maxKeys };
}

async function showLimits({ client, options, output }: Context<Pick<ReadOptions, 'level'>>): Promise<void> {
  const limits = await listLimits(client, options.level);
  const rows = limits.map((each) => [
    /\s/.test(each.prefix) ? JSON.stringify(each.prefix) : each.prefix,
    sizeText(each.bytes),
    each.keys,
    limitCell(each),
  ]);
  await output.result(limits, () => tableOf(['PREFIX', 'SIZE', 'KEYS', 'LIMIT'], rows));
}

async function removeLimit({ client, output }: Context<unknown>, prefix = ''): Promise<void> {
  const name = inLine(JSON.stringify(prefix));
  if (!(await deleteLimit(client, prefix))) {
    throw new CommandFailure(
      `The prefix ${name} has no limit. \`raftctl limit list\` shows all limits.`,
      exitCodes.notFound,
    );
  }
  await output.result({ deleted: 1 }, () => `Removed the limit of ${name}`);
}
