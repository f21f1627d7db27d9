import { pointerOf } from '../../../../src/shared/protocol/json-pointer.js';
import { compactJson, exactJson, rawJson } from '../../../client/src/exact-json.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import type { Context } from '../command.js';
import { jsonOf, treeOf } from '../documents/json-tree.js';
import type { JsonTree } from '../documents/json-tree.js';
import { inLine } from '../output/escape.js';
import { counted } from '../output/output.js';
import { isAttended } from '../output/terminal.js';
import { pathText } from './paths.js';
import type { Path } from './paths.js';

/** One difference between two values. A concealed one has neither `previous` nor `value`. */
export interface Change {
  readonly type: 'added' | 'changed' | 'deleted';
  readonly path: Path;
  readonly previous?: unknown;
  readonly value?: unknown;
}

/** Values as the client returns them. Undefined is a missing key. */
export interface Versions {
  readonly previous: unknown;
  readonly value: unknown;
}

export interface DiffFlags {
  readonly diff?: boolean;
}

type Side = JsonTree | Uint8Array | undefined;

const signs = { added: '+', changed: '~', deleted: '-' } as const;

/** Ignores whitespace, escapes and the order of members. Numbers are compared by their text. */
export function diff({ previous, value }: Versions, { concealed }: { readonly concealed: boolean }): Change[] {
  const [before, after] = [previous, value].map((each) =>
    each === undefined || isBytes(each) ? each : treeOf(exactJson.stringify(each)),
  );
  // A new or deleted document is listed member by member.
  const absent = [before, after].some((side) => side instanceof Map && side.size > 0)
    ? new Map<string, JsonTree>()
    : undefined;
  const changes = compare(before ?? absent, after ?? absent, []);
  return concealed ? changes.map(({ type, path }) => ({ type, path })) : changes;
}

/** Any value may be a secret, and what does not go to a person goes to a log. */
export function showsValues(flags: DiffFlags): boolean {
  return flags.diff === true || isAttended(process.stdout);
}

/** Names the option that a diff without values lacks. */
export function noteHiddenValues({ options, output }: Context<DiffFlags>, changes: readonly Change[]): void {
  if (changes.length > 0 && !showsValues(options)) {
    output.note('Outside a terminal, a diff has no values. To print them, add --diff.');
  }
}

export function changeLine({ type, path, previous, value }: Change): string {
  const values = [previous, value]
    .filter((each) => each !== undefined)
    .map((each) => (isBytes(each) ? `(${counted(each.length, 'byte')})` : compactJson(each)));
  const place = path.length === 0 ? '' : `${pathText(path)}: `;
  return inLine(`${signs[type]} ${place}${values.length === 0 ? '(concealed)' : values.join(' -> ')}`);
}

/** For `-o json`, where a path is always a JSON Pointer. */
export function changeJson(change: Change): unknown {
  return { ...change, path: pointerOf(change.path) };
}

function compare(before: Side, after: Side, path: Path): Change[] {
  if (before instanceof Map && after instanceof Map) {
    const names = new Set([...before.keys(), ...after.keys()]);
    return [...names].flatMap((name) => compare(before.get(name), after.get(name), [...path, name]));
  }
  if (Array.isArray(before) && Array.isArray(after)) {
    return compareArrays(before, after, path);
  }
  if (isEqual(before, after)) {
    return [];
  }
  const type = before === undefined ? 'added' : after === undefined ? 'deleted' : 'changed';
  const [previous, value] = [before, after].map((side) =>
    side === undefined || isBytes(side) ? side : rawJson(jsonOf(side)),
  );
  return [{ type, path, previous, value }];
}

/** The common end is left out, so that one insertion or removal is one change. */
function compareArrays(before: readonly JsonTree[], after: readonly JsonTree[], path: Path): Change[] {
  const [old, next] = [[...before], [...after]];
  while (old.length > 0 && isEqual(old.at(-1), next.at(-1))) {
    old.pop();
    next.pop();
  }
  const longer = old.length > next.length ? old : next;
  return longer.flatMap((_, index) => compare(old[index], next[index], [...path, String(index)]));
}

function isEqual(one: Side, other: Side): boolean {
  if (one instanceof Map && other instanceof Map) {
    return one.size === other.size && [...one].every(([name, member]) => isEqual(member, other.get(name)));
  }
  if (Array.isArray(one) && Array.isArray(other)) {
    return one.length === other.length && one.every((element, index) => isEqual(element, other[index]));
  }
  return isBytes(one) && isBytes(other)
    ? Buffer.compare(one, other) === 0
    : withPlainEscapes(one) === withPlainEscapes(other);
}

function withPlainEscapes(side: Side): Side {
  return typeof side === 'string' && side.includes('\\') ? JSON.stringify(JSON.parse(side)) : side;
}

/** Unlike an empty diff, this also requires the same whitespace and order of members. */
export function isIdentical({ previous, value }: Versions): boolean {
  if (isBytes(previous) || isBytes(value)) {
    return isBytes(previous) && isBytes(value) && Buffer.compare(previous, value) === 0;
  }
  return previous === undefined || value === undefined
    ? previous === value
    : exactJson.stringify(previous) === exactJson.stringify(value);
}
