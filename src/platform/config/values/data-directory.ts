import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SettingsError, shellWord } from './messages.js';
import { literalPath } from './path-value.js';
import { pasteErrorInPath } from './paste-errors.js';

/** The file that marks a data directory, as `storage/sqlite/data-files.ts` names it. */
export const logFile = 'log.db';

/** Whether a node has stored data in this folder. */
export function holdsData(path: string): boolean {
  return existsSync(join(path, logFile));
}

/**
 * What to do if there are data in the folder that a refused text literally names, to follow the refusal. Empty if there are
 * none. Earlier releases created such folders.
 */
export function dataUnder(text: string): string {
  const [odd, clean] = [literalPath(text), pasteErrorInPath(text)?.clean ?? ''];
  if (!holdsData(odd)) {
    return '';
  }
  return clean === ''
    ? `; there are data in ${shellWord(odd)}: move them into the right folder`
    : `; ${howToKeep({ odd, clean: literalPath(clean) })}`;
}

/** A data directory, and the texts that earlier releases may have read as another one. */
interface DirectoryInUse {
  readonly path: string;
  /** As it was given. */
  readonly text: string;
  /** Values of flags that earlier releases took for the data directory. */
  readonly flagValues: readonly string[];
}

/**
 * Refuses to start with an empty folder if an earlier release stored data under another reading of the same text.
 *
 * @throws SettingsError that names the folder with the data.
 */
export function requireNoneLeftBehind({ path, text, flagValues }: DirectoryInUse): void {
  const former = [...flagValues, ...(holdsData(path) ? [] : [...formerTexts(text), ...formerTexts(path)])];
  const odd = former.map(literalPath).find((each) => each !== path && holdsData(each));
  if (odd !== undefined) {
    throw new SettingsError(
      `the data directory is ${shellWord(path)}, but an earlier release may have read the same line differently: ${howToKeep({ odd, clean: path })}, or move them away if nobody needs them`,
    );
  }
}

/**
 * The text as it arrives from a script saved on Windows, an env file or a careless hand, and words that earlier releases read
 * instead of it: the value of a flag, or what a backslash before a space leaves.
 */
function formerTexts(text: string): readonly string[] {
  const accidents = ['T\r', 'T\n', '"T"', "'T'", '"T"\r', 'T/\r', 'T ', ' T'];
  return [...accidents.map((form) => form.replace('T', () => text)), 'false', 'true', ' '];
}

function howToKeep({ odd, clean }: { readonly odd: string; readonly clean: string }): string {
  const [from, to] = [shellWord(odd), shellWord(clean)];
  if (holdsData(clean)) {
    return `there are data in ${from} and in ${to}: find out which belong to this node, keep them in ${to} and move the others away`;
  }
  const move = odd.startsWith(`${clean}/`) ? `mv ${from}/* ${to}/` : `mv -T ${from} ${to}`;
  return `there are data in ${from}: keep them with ${move}`;
}
