import { asFolder } from '../../../../src/shared/rules/folders.js';
import type { Context } from '../command.js';
import { Doubts } from '../confirm.js';
import type { ConfirmFlags } from '../confirm.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { isExport } from '../import-export/entry.js';
import { failIfLost, isLost } from '../import-export/lost-keys.js';
import { deeperFolder } from './deeper-folder.js';
import { differenceTo } from './difference.js';
import type { Difference } from './difference.js';
import { readTree } from './read-tree.js';
import type { Tree, TreeOptions } from './read-tree.js';
import { warnOfOverriding, writeTree } from './write-tree.js';
import type { WriteFlags } from './write-tree.js';

export type TreeFlags = Partial<TreeOptions> & WriteFlags & ConfirmFlags;

/** `raftctl import --prefix`: compares the source with the store, and writes only the difference. */
export async function importTree(context: Context<TreeFlags>, path: string): Promise<void> {
  const { client, options, output } = context;
  const doubts = new Doubts(context);
  const tree = await readTree(
    path,
    { ...options, prefix: prefixOf(options), staysFolder: (key) => staysFolder(context, key) },
    { output, doubts },
  );
  if (options.prune === true) {
    checkPrunable(tree);
  }
  const difference = await differenceTo(client, tree, options);
  refuseDeeperNames(tree, difference);
  // Only a configuration file is known to be read as a tree.
  warnOfOverriding(difference, isExport(tree.source) || tree.source === 'directory' ? output : doubts);
  if (difference.added.length + difference.changed.length + difference.deleted.length > 0) {
    await doubts.settle();
  }
  await writeTree(context, tree, difference);
  failIfLost(tree.skipped.filter(isLost).length, options);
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
      'A directory, --format, --document, --exclude and --diff need a prefix. Add one such as --prefix app/, or --prefix "" for the root.',
    );
  }
  return asFolder(prefix);
}

/** Without `--prune`, the keys of an existing folder would remain, and override a mapping that is stored whole. */
async function staysFolder({ client, options, output }: Context<TreeFlags>, key: string): Promise<boolean> {
  const read = { level: 'consistent' } as const;
  const stays =
    options.prune !== true &&
    (await client.count(`${key}/`, read)) > 0 &&
    (await client.getItem(key, read)) === undefined;
  if (stays) {
    output.note(
      `Warning: ${JSON.stringify(key)} is stored as a folder, so its names with a slash reach applications as nested objects. Add --prune to store it as one value.`,
    );
  }
  return stays;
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

function refuseDeeperNames({ prefix, entries }: Tree, { added, deleted }: Difference): void {
  if (deleted.length === 0) {
    return;
  }
  const namesOf = (keys: Iterable<{ readonly key: string }>): string[] =>
    Array.from(keys, ({ key }) => key.slice(prefix.length));
  const folder = deeperFolder({ source: namesOf(entries.values()), added: namesOf(added), deleted: namesOf(deleted) });
  if (folder !== undefined) {
    throw wrongUse(
      `--prune would delete the keys of ${JSON.stringify(prefix)}, and store their names under ${JSON.stringify(prefix + folder)}. To copy one folder over another, use \`raftctl cp --prefix --overwrite FROM TO\`. If the deeper names are intended, import without --prune and delete the old keys with \`raftctl del\`.`,
    );
  }
}

function wrongUse(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
