import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { asFolder } from '../input.js';
import { beyondDefaultLimit, isExport } from '../moving/entry.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import { applyDifference } from './apply-difference.js';
import { differenceTo } from './difference.js';
import type { Difference } from './difference.js';
import { readTree } from './read-tree.js';
import type { Tree, TreeOptions } from './read-tree.js';

export interface TreeFlags extends Partial<TreeOptions> {
  readonly dryRun?: boolean;
  readonly prune?: boolean;
}

/** `raftctl import --prefix`: compares the source with the store, and writes only the difference. */
export async function importTree(context: Context<TreeFlags>, path: string): Promise<void> {
  const { client, options, output } = context;
  const tree = await readTree(path, { ...options, prefix: prefixOf(options) }, output);
  if (options.prune === true) {
    checkPrunable(tree);
  }
  const difference = await differenceTo(client, tree, options);
  if (options.dryRun === true) {
    for (const entry of [...difference.added, ...difference.changed]) {
      const large = beyondDefaultLimit(entry, tree.source);
      if (large !== null) {
        output.note(`Warning: the cluster may refuse ${JSON.stringify(large.key)}: ${large.why}`);
      }
    }
  } else {
    await applyDifference(context, difference, tree.source);
  }
  await report(context, tree, difference);
}

function prefixOf({ prefix, prune, partial }: TreeFlags): string {
  if (prune === true && (prefix ?? '') === '') {
    throw wrongUse('--prune needs a --prefix that is not empty, such as --prefix app/.');
  }
  if (prune === true && partial === true) {
    throw wrongUse('--prune would delete the keys that a partial export lacks. Remove --prune or --partial.');
  }
  if (prefix === undefined) {
    throw wrongUse(
      'A directory or --format needs a prefix. Add one such as --prefix app/, or --prefix "" for the root.',
    );
  }
  return asFolder(prefix);
}

function checkPrunable({ prefix, source, entries }: Tree): void {
  const name = JSON.stringify(prefix);
  if (entries.size === 0) {
    throw wrongUse(`The source has no keys, so --prune would empty ${name}. To do that, use \`raftctl del --prefix\`.`);
  }
  if (isExport(source) && [...entries.keys()].some((key) => key.startsWith(prefix + prefix))) {
    throw wrongUse(
      `Exported keys already begin with ${name}: --prefix would add it again, and --prune would delete the originals. Import without these flags.`,
    );
  }
}

/** Names keys but no values: these may be secrets, and the output often goes to a CI log. */
async function report({ options, output }: Context<TreeFlags>, tree: Tree, difference: Difference): Promise<void> {
  const { source, entries, skipped } = tree;
  const { kept } = difference;
  for (const { key, why } of skipped) {
    output.note(`Skipped ${JSON.stringify(key)}: ${why}`);
  }
  if (kept.length > 0) {
    output.note(`Kept ${counted(kept.length, 'key')} with a lease or TTL, such as ${JSON.stringify(kept[0])}.`);
  }
  const added = difference.added.map(({ key }) => key);
  const changed = difference.changed.map(({ key }) => key);
  const deleted = difference.deleted.map(({ key }) => key);
  const unchanged = entries.size - added.length - changed.length;
  const verb = options.dryRun === true ? 'Would import' : 'Imported';
  const counts = `${added.length} added, ${changed.length} changed, ${deleted.length} deleted, ${unchanged} unchanged`;
  await output.result({ source, keys: entries.size, leftOut: skipped, added, changed, deleted, kept, unchanged }, () =>
    [
      ...added.map((key) => `+ ${inLine(key)}`),
      ...changed.map((key) => `~ ${inLine(key)}`),
      ...deleted.map((key) => `- ${inLine(key)}`),
      `${verb} ${counted(entries.size, 'key')} from ${source}: ${counts}`,
    ].join('\n'),
  );
}

function wrongUse(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
