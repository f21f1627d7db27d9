import { compactJson, exactJson, rawJson } from '../../../client/src/exact-json.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import { hasCode } from '../../../client/src/index.js';
import type { Item, RaftdbClient } from '../../../client/src/index.js';
import type { SchemaViolation } from '../../../../src/api/schemas.js';
import type { Context } from '../command.js';
import { found } from '../commands/keys.js';
import { givenValue, suggestJson } from '../commands/put.js';
import type { DocumentFlags } from '../documents/formats.js';
import { jsonOf, treeOf } from '../documents/json-tree.js';
import type { JsonTree } from '../documents/json-tree.js';
import { mergeFiles, readConfigFile } from '../documents/read-document.js';
import type { ParsedFile } from '../documents/read-document.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { checkedJson, decodeText } from '../input.js';
import { counted } from '../output/output.js';
import { textOf } from '../output/values.js';
import { changeJson, changeLine, diff } from './diff.js';
import { editKey } from './edit-key.js';
import type { EditFlags } from './edit-key.js';
import { KeySchemas } from './key-schemas.js';
import { parsePath, pathText, pointerOf, valueAt, withValue } from './paths.js';
import type { Path } from './paths.js';

/** A longer document is stored without whitespace, so that indentation does not push it over the default limit of a value. */
const indentedBytesMax = 256 * 1024;

export interface ApplyFlags extends EditFlags, DocumentFlags {}

export interface SetFlags extends EditFlags {
  readonly json?: boolean;
}

interface Member {
  readonly key: string;
  readonly path: string;
}

/** `raftctl config apply`. */
export async function applyFiles(context: Context<ApplyFlags>, key: string, paths: readonly string[]): Promise<void> {
  const { options, output } = context;
  const files: ParsedFile[] = [];
  for (const path of paths) {
    files.push(await readConfigFile(path, options, output));
  }
  const document = storedForm(treeOf(mergeFiles(files, options)));
  await editKey(context, { key, valueFrom: () => document, onConflict: 'fail' });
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

/** `raftctl config set`. */
export async function setMember(
  context: Context<SetFlags>,
  { key, path: text }: Member,
  argument: string,
): Promise<void> {
  if (text === '') {
    throw new CommandFailure(
      'The path is empty. To replace the document, use `raftctl config apply`.',
      exitCodes.wrongUse,
    );
  }
  const isString = context.options.json !== true;
  const given = await givenValue(context, argument);
  const input = typeof given === 'string' ? given : decodeText(given, 'The value');
  const value = isString ? JSON.stringify(input) : compactJson(checkedJson(input, 'The value'));
  let target: { readonly path: Path; readonly replaced?: JsonTree | undefined } = { path: [] };
  const valueFrom = (previous: unknown): unknown => {
    const document = documentOf(key, previous === undefined ? {} : previous);
    const path = parsePath(text, document);
    target = { path, replaced: valueAt(document, path) };
    return storedForm(withValue(document, path, treeOf(value)));
  };
  await editKey(context, { key, valueFrom, onConflict: 'retry' }).catch((error: unknown) => {
    if (isString && isViolationAt(target.path, error)) {
      suggestJson(error);
    }
    throw error;
  });
  if (isString && !/^(?:"|null)/.test(jsonOf(target.replaced ?? 'null'))) {
    context.output.note(`Warning: this makes ${pathText(target.path)} a string. For another type, add --json.`);
  }
}

/** `raftctl config diff`. */
export async function diffKeys(
  { client, output }: Context<unknown>,
  { from, to }: { readonly from: string; readonly to: string },
): Promise<void> {
  const [before, after] = await Promise.all([existingItem(client, from), existingItem(client, to)]);
  const schemas = await KeySchemas.load(client);
  const concealed = schemas.conceals(from) || schemas.conceals(to);
  const changes = diff({ previous: before.value, value: after.value }, { concealed });
  const summary = `${counted(changes.length, 'change')} from ${JSON.stringify(from)} to ${JSON.stringify(to)}`;
  await output.result({ from, to, concealed, changes: changes.map(changeJson) }, () =>
    [...changes.map(changeLine), summary].join('\n'),
  );
}

/** The console shows the stored text, and marks differences and violations by line. */
function storedForm(document: JsonTree): unknown {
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

function isViolationAt(path: Path, error: unknown): boolean {
  return hasCode(error, 'SCHEMA_VIOLATION') && (error.details.violation as SchemaViolation).path === pointerOf(path);
}
