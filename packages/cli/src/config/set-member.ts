import { pointerOf } from '../../../../src/shared/protocol/json-pointer.js';
import type { SchemaViolation } from '../../../../src/shared/protocol/schemas.js';
import { compactJson } from '../../../client/src/exact-json.js';
import { hasCode } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { givenValue, suggestJson } from '../commands/put.js';
import { Doubts } from '../confirm.js';
import { jsonOf, treeOf } from '../documents/json-tree.js';
import type { JsonTree } from '../documents/json-tree.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { checkedJson, decodeText } from '../input.js';
import { inLine } from '../output/escape.js';
import type { Change, Versions } from './diff.js';
import { documentOf, storedForm } from './documents.js';
import type { Member } from './documents.js';
import { editKey } from './edit-key.js';
import type { EditFlags } from './edit-key.js';
import { warnOfLostMembers } from './last-version.js';
import { parsePath, pathText, valueAt, withValue } from './paths.js';
import type { Path } from './paths.js';

export interface SetFlags extends EditFlags {
  readonly json?: boolean;
}

interface Target {
  /** As it was before the change. */
  readonly document: JsonTree;
  readonly path: Path;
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
  let target: Target = { document: 'null', path: [] };
  const valueFrom = (previous: unknown): unknown => {
    const document = documentOf(key, previous === undefined ? {} : previous);
    const path = parsePath(text, document);
    target = { document, path };
    return storedForm(withValue(document, path, treeOf(value)));
  };
  const review = async ({ previous, value: created }: Versions): Promise<void> => {
    const isLoss = (change: Change): boolean => isLossOutside(target.path, change);
    const doubts = new Doubts(context);
    if (previous === undefined) {
      await warnOfLostMembers(context, { key, value: created, isLoss }, doubts);
    }
    warnOfIndexAsName(doubts, target);
    if (isString && !/^(?:"|null)/.test(jsonOf(valueAt(target.document, target.path) ?? 'null'))) {
      doubts.note(`Warning: this makes ${inLine(pathText(target.path))} a string. For another type, add --json.`);
    }
    await doubts.settle();
  };
  await editKey(context, { key, valueFrom, onConflict: 'retry', review }).catch((error: unknown) => {
    if (isString && isViolationAt(target.path, error)) {
      suggestJson(error);
    }
    throw error;
  });
}

/** Whether a change removes or replaces something other than the member at `target`. */
function isLossOutside(target: Path, { type, path }: Change): boolean {
  return type !== 'added' && target.some((name, depth) => name !== path[depth]);
}

function isViolationAt(path: Path, error: unknown): boolean {
  return hasCode(error, 'SCHEMA_VIOLATION') && (error.details.violation as SchemaViolation).path === pointerOf(path);
}

function warnOfIndexAsName(doubts: Doubts, { document, path }: Target): void {
  for (const [depth, name] of path.entries()) {
    const parentPath = path.slice(0, depth);
    const parent = valueAt(document, parentPath) ?? 'null';
    if ((name === '-' && parent instanceof Map) || (name === '0' && parent === 'null')) {
      doubts.note(
        `Warning: ${inLine(pathText(parentPath))} is an object, so "${name}" is the name of a member. For an array, set it to [] with --json, and append with the index -.`,
      );
    }
  }
}
