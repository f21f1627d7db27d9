import type { Context } from '../command.js';
import { changeJson, changeLine, diff } from '../config/diff.js';
import type { Change } from '../config/diff.js';
import { KeySchemas } from '../config/key-schemas.js';
import { exitCodes, failureOf } from '../exit-codes.js';
import { valueOf } from '../import-export/batch-writer.js';
import { isRecovery, skippedLifetimes } from '../import-export/entry.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import type { Output } from '../output/output.js';
import { noteKeyUndo, noteUndo } from '../recovery/undo.js';
import { applyDifference, checkDifference } from './apply-difference.js';
import type { Difference } from './difference.js';
import type { Tree } from './read-tree.js';

export interface WriteFlags {
  readonly dryRun?: boolean;
  readonly prune?: boolean;
  readonly diff?: boolean;
}

type ChangesByKey = ReadonlyMap<string, readonly Change[]>;

/** Applies the difference, or only checks it in a dry run, and reports it. */
export async function writeTree(context: Context<WriteFlags>, tree: Tree, difference: Difference): Promise<void> {
  const { client, options } = context;
  const values = options.diff === true ? changedValues(tree, difference, await KeySchemas.load(client)) : undefined;
  try {
    await (options.dryRun === true ? checkDifference : applyDifference)(context, difference, tree.source);
  } catch (error) {
    if (failureOf(error).exitCode === exitCodes.unclear) {
      await offerUndo(context, tree, difference);
    }
    throw error;
  }
  await report(context, tree, { ...difference, values });
  await offerUndo(context, tree, difference);
}

export function warnOfOverriding({ overriding }: Difference, output: Pick<Output, 'note'>): void {
  if (overriding.length > 0) {
    output.note(
      `Warning: in applications, these values are overridden by ${counted(overriding.length, 'key')} below them, such as ${JSON.stringify(overriding[0])}. --prune deletes such keys.`,
    );
  }
}

function changedValues(
  { entries, schemas: sourceSchemas }: Tree,
  { added, changed, deleted, previous }: Difference,
  schemas: KeySchemas,
): ChangesByKey {
  return new Map(
    [...added, ...changed, ...deleted].map(({ key }) => {
      const entry = entries.get(key);
      const versions = { previous: previous.get(key), value: entry && valueOf(entry) };
      const concealed = schemas.conceals(key) || sourceSchemas?.conceals(key) === true;
      return [key, diff(versions, { concealed })];
    }),
  );
}

/** Shows values only with `--diff`: they may be secrets, and the output often goes to a CI log. */
async function report(
  { options, output }: Context<WriteFlags>,
  tree: Tree,
  { values, ...difference }: Difference & { readonly values: ChangesByKey | undefined },
): Promise<void> {
  const { source, entries, skipped, expiring } = tree;
  const { kept } = difference;
  const [planned, done] = isRecovery(source) ? ['Would restore', 'Restored'] : ['Would import', 'Imported'];
  for (const { key, why } of skipped) {
    output.note(`Skipped ${JSON.stringify(key)}: ${why}`);
  }
  if (expiring !== undefined && expiring > 0) {
    output.note(`Skipped ${counted(expiring, 'key')} that had ${skippedLifetimes(source)}.`);
  }
  if (kept.length > 0) {
    output.note(`Kept ${counted(kept.length, 'key')} with a lease or TTL, such as ${JSON.stringify(kept[0])}.`);
  }
  const added = difference.added.map(({ key }) => key);
  const changed = difference.changed.map(({ key }) => key);
  const deleted = difference.deleted.map(({ key }) => key);
  const keys = entries.size - kept.filter((key) => entries.has(key)).length;
  const unchanged = keys - added.length - changed.length;
  const verb = options.dryRun === true ? planned : done;
  const counts = `${added.length} added, ${changed.length} changed, ${deleted.length} deleted, ${unchanged} unchanged`;
  const result = { source, keys, leftOut: skipped, added, changed, deleted, kept, unchanged, expiring };
  const diffs = values && Array.from(values, ([key, changes]) => ({ key, changes: changes.map(changeJson) }));
  const textOf = (key: string): string => [inLine(key), ...(values?.get(key) ?? []).map(changeLine)].join('\n  ');
  await output.result({ ...result, diffs }, () =>
    [
      ...added.map((key) => `+ ${textOf(key)}`),
      ...changed.map((key) => `~ ${textOf(key)}`),
      ...deleted.map((key) => `- ${textOf(key)}`),
      `${verb} ${counted(keys, 'key')} from ${source}: ${counts}`,
    ].join('\n'),
  );
}

async function offerUndo(
  context: Context<WriteFlags>,
  { prefix, isSingleKey, source, entries }: Tree,
  { revision, added, changed, deleted }: Difference,
): Promise<void> {
  const hasLostValues = deleted.length > 0 || (isRecovery(source) && changed.length > 0);
  if (!hasLostValues || context.options.dryRun === true) {
    return;
  }
  if (isSingleKey === true) {
    await noteKeyUndo(context, prefix, revision);
  } else {
    const keyCount = entries.size - added.length + deleted.length;
    await noteUndo(context, { prefix, revision, keyCount, prune: added.length > 0 });
  }
}
