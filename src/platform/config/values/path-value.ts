import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { pasteErrorInPath, unreplaced } from './paste-errors.js';

/**
 * The absolute path that a text names. Undefined if it names none, or one that nobody means.
 *
 * Whether the path can be used is checked elsewhere.
 */
export function parsePath(text: string): string | undefined {
  const isMeant = text !== '' && !text.includes('\0') && pasteErrorInPath(text) === null && unresolvedIn(text) === null;
  return isMeant ? literalPath(text) : undefined;
}

/** The absolute path, with every character of the text. Only `~` is replaced, because a variable may contain it. */
export function literalPath(text: string): string {
  return resolve(text === '~' || /^~[/\\]/.test(text) ? join(homedir(), text.slice(1)) : text);
}

/**
 * A part of a path that another program should have replaced, to follow "it has". Null if there is none, or if exactly this
 * path exists.
 */
export function unresolvedIn(text: string): string | null {
  const found = unresolved.find(([find]) => find.test(text));
  return found === undefined || existsSync(literalPath(text)) ? null : found[1];
}

const unresolved: readonly (readonly [find: RegExp, what: string])[] = [
  [/\$\{?\w|\$\(\w+\)|%[A-Z]\w+%/, unreplaced],
  [/^~[^/]+\//, "another user's home directory, which only a shell expands"],
  [/^[a-z][a-z\d+.-]+:\/\//i, 'the form of a URL'],
  ...(process.platform === 'win32' ? [] : ([[/^[A-Za-z]:[\\/]/, 'the form of a Windows path']] as const)),
];
