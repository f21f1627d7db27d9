import { pointerOf } from '../../../../src/shared/protocol/json-pointer.js';
import { exactJson, rawJson } from '../../../client/src/exact-json.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import type { Item, RaftdbClient } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { found } from '../commands/keys.js';
import { Doubts } from '../confirm.js';
import type { DocumentFlags } from '../documents/formats.js';
import { jsonOf, treeOf } from '../documents/json-tree.js';
import type { JsonTree } from '../documents/json-tree.js';
import { mergeFiles } from '../documents/merge-files.js';
import { readConfigFile } from '../documents/read-document.js';
import type { ParsedFile } from '../documents/read-document.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { counted } from '../output/output.js';
import { textOf } from '../output/values.js';
import { changeJson, changeLine, diff, noteHiddenValues, showsValues } from './diff.js';
import type { DiffFlags, Versions } from './diff.js';
import { editKey } from './edit-key.js';
import type { EditFlags } from './edit-key.js';
import { KeySchemas } from './key-schemas.js';
import { warnOfLostMembers } from './last-version.js';
import { parsePath, pathText, valueAt } from './paths.js';

/** A longer document is stored without whitespace, so that indentation does not push it over the default limit of a value. */
const indentedBytesMax = 256 * 1024;

export type ApplyFlags = EditFlags & DocumentFlags;

export interface Member {
  readonly key: string;
  readonly path: string;
}

/** `raftctl config apply`. */
export async function applyFiles(context: Context<ApplyFlags>, key: string, paths: readonly string[]): Promise<void> {
  const { options } = context;
  const doubts = new Doubts(context);
  const files: ParsedFile[] = [];
  for (const path of paths) {
    files.push(await readConfigFile(path, { ...options, isOverride: files.length > 0 }, doubts));
  }
  const document = storedForm(treeOf(mergeFiles(files, options)));
  const review = async (versions: Versions): Promise<void> => {
    if (versions.previous === undefined) {
      await warnOfLostMembers(
        context,
        { key, value: document, isLoss: ({ type }) => type === 'deleted' },
        context.output,
      );
    }
    if (doubts.needAnswer && diff(versions, { concealed: true }).length > 0) {
      await doubts.settle();
    }
  };
  await editKey(context, { key, valueFrom: () => document, onConflict: 'fail', review });
}

/** `raftctl config get`. */
export async function getMember({ client, output }: Context<unknown>, { key, path: text }: Member): Promise<void> {
  const item = await existingItem(client, key);
  const document = documentOf(key, item.value);
  const path = parsePath(text, document);
  const member = valueAt(document, path);
  if (member === undefined) {
    throw new CommandFailure(`${JSON.stringify(key)} has no member ${pathText(path)}.`, exitCodes.notFound);
  }
  const value = rawJson(jsonOf(member));
  await output.result({ key, path: pointerOf(path), value, revision: item.modRevision }, () =>
    typeof member === 'string' ? textOf(value).replace(/\n$/, '') : jsonOf(member, '\n'),
  );
}

/** `raftctl config diff`. */
export async function diffKeys(
  context: Context<DiffFlags>,
  { from, to }: { readonly from: string; readonly to: string },
): Promise<void> {
  const { client, options, output } = context;
  const [before, after] = await Promise.all([existingItem(client, from), existingItem(client, to)]);
  const schemas = await KeySchemas.load(client);
  const isSecret = schemas.conceals(from) || schemas.conceals(to);
  const concealed = isSecret || !showsValues(options);
  const changes = diff({ previous: before.value, value: after.value }, { concealed });
  if (!isSecret) {
    noteHiddenValues(context, changes);
  }
  const summary = `${counted(changes.length, 'change')} from ${JSON.stringify(from)} to ${JSON.stringify(to)}`;
  await output.result({ from, to, concealed, changes: changes.map(changeJson) }, () =>
    [...changes.map(changeLine), summary].join('\n'),
  );
}

/** The console shows the stored text, and marks differences and violations by line. */
export function storedForm(document: JsonTree): unknown {
  const compact = jsonOf(document);
  const indented = compact.length > indentedBytesMax ? compact : jsonOf(document, '\n');
  return rawJson(Buffer.byteLength(indented) > indentedBytesMax ? compact : indented);
}

export async function existingItem(client: RaftdbClient, key: string): Promise<Item> {
  return found(key, await client.getItem(key, { level: 'consistent' }));
}

export function documentOf(key: string, value: unknown): JsonTree {
  const tree = isBytes(value) ? null : treeOf(exactJson.stringify(value));
  if (tree === null || typeof tree === 'string') {
    throw new CommandFailure(
      `${JSON.stringify(key)} is not a JSON object or array, but a single value such as the text of a file. Read it with \`raftctl get\`, or replace it with \`raftctl config apply\`.`,
      exitCodes.refused,
    );
  }
  return tree;
}
