import { validateKey } from '../../../../src/shared/rules/keys.js';
import { valueDepthMax } from '../../../../src/shared/rules/limits.js';
import { compactJson, rawJson } from '../../../client/src/exact-json.js';
import { canBeFolder, isSegment } from '../../../client/src/values/key-tree.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Entry } from '../import-export/entry.js';
import type { ImportFile } from '../import-export/import-file.js';
import { jsonMembers } from '../import-export/json-members.js';
import type { Output } from '../output/output.js';

export interface Destination {
  readonly prefix: string;
  /** Whether the mapping at this key must be split although it has a name with a slash. */
  readonly staysFolder?: (key: string) => Promise<boolean>;
}

interface Member {
  readonly name: string;
  /** The names from the top level down to this one. */
  readonly path: readonly string[];
  readonly text: string;
}

/**
 * The leaves of a JSON object, named by their paths below the prefix as `LiveConfig` reads them. An array is one value, and so is an
 * object that is empty or has a name that cannot be part of a key.
 */
export async function* nestedEntries(
  file: ImportFile,
  destination: Destination,
  output: Pick<Output, 'note'>,
): AsyncGenerator<Entry, void> {
  let hasWarned = false;
  for await (const member of membersOf(file, [])) {
    // The top level has no key in which it could be stored whole.
    if (!hasWarned && !isSegment(member.name)) {
      hasWarned = true;
      output.note(
        `Warning: top-level names with a slash, such as ${JSON.stringify(member.name)}, reach applications as nested objects. To keep them, store the file as one document with \`raftctl config apply\`.`,
      );
    }
    yield* leavesOf(member, file, destination);
  }
}

async function* membersOf(file: ImportFile, parent: readonly string[]): AsyncGenerator<Member, void> {
  if (parent.length > valueDepthMax) {
    throw new CommandFailure(`${file.name} is nested deeper than ${valueDepthMax} levels.`, exitCodes.wrongUse);
  }
  const names = new Set<string>();
  for await (const { name, text } of jsonMembers(file)) {
    if (name === null) {
      throw notAMapping(file);
    }
    const path = [...parent, name];
    if (names.has(name)) {
      throw duplicateKey(path.join('/'));
    }
    names.add(name);
    yield { name, path, text };
  }
}

async function* leavesOf(
  { path, text }: Member,
  file: ImportFile,
  destination: Destination,
): AsyncGenerator<Entry, void> {
  const key = path.join('/');
  const members: Member[] = [];
  if (text.startsWith('{')) {
    for await (const member of membersOf({ name: file.name, chunks: () => [Buffer.from(text)] }, path)) {
      members.push(member);
    }
  }
  const names = members.map(({ name }) => name);
  const fullKey = destination.prefix + key;
  const areKeys = names.length > 0 && names.every((name) => validateKey(`${fullKey}/${name}`).kind === 'valid');
  if (areKeys && (canBeFolder(names) || (await destination.staysFolder?.(fullKey)) === true)) {
    for (const member of members) {
      yield* leavesOf(member, file, destination);
    }
  } else {
    yield { key, json: compactJson(rawJson(text)) };
  }
}

function notAMapping({ name }: ImportFile): CommandFailure {
  return new CommandFailure(
    `${name} is not a YAML mapping or a JSON object. To store it as one value, use \`raftctl put KEY --file FILE\`.`,
    exitCodes.wrongUse,
  );
}

export function duplicateKey(key: string): CommandFailure {
  return new CommandFailure(`The key ${JSON.stringify(key)} appears twice. Remove one.`, exitCodes.wrongUse);
}
