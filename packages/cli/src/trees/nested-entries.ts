import { valueDepthMax } from '../../../../src/state-machine/commands/values.js';
import { compactJson, rawJson } from '../../../client/src/exact-json.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Entry } from '../moving/entry.js';
import type { ImportFile } from '../moving/import-file.js';
import { jsonMembers } from '../moving/json-members.js';

/** The leaves of a JSON object, named by their paths as `LiveConfig` reads them. An array or an empty object is one value. */
export async function* nestedEntries(file: ImportFile, path: readonly string[] = []): AsyncGenerator<Entry, void> {
  if (path.length > valueDepthMax) {
    throw new CommandFailure(`${file.name} is nested deeper than ${valueDepthMax} levels.`, exitCodes.wrongUse);
  }
  const names = new Set<string>();
  for await (const { name, text } of jsonMembers(file)) {
    if (name === null) {
      throw notAMapping(file);
    }
    const key = [...path, name].join('/');
    if (names.has(name)) {
      throw duplicateKey(key);
    }
    names.add(name);
    if (/^\{\s*"/.test(text)) {
      yield* nestedEntries({ name: file.name, chunks: () => [Buffer.from(text)] }, [...path, name]);
    } else {
      yield { key, json: compactJson(rawJson(text)) };
    }
  }
}

export function notAMapping({ name }: ImportFile): CommandFailure {
  return new CommandFailure(
    `${name} is not a YAML mapping or a JSON object. To store it as one value, use \`raftctl put KEY --file FILE\`.`,
    exitCodes.wrongUse,
  );
}

export function duplicateKey(key: string): CommandFailure {
  return new CommandFailure(`The key ${JSON.stringify(key)} appears twice. Remove one.`, exitCodes.wrongUse);
}
