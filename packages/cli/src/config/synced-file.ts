import type { Stats } from 'node:fs';
import { readFile, realpath, stat } from 'node:fs/promises';
import { exactJson, unquoted } from '../../../client/src/exact-json.js';
import { messageOf } from '../../../client/src/message-of.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { replaceFile } from '../output/replace-file.js';

/** The bytes that `get --file` saves for a value. */
export function fileContentOf(value: unknown): Buffer {
  return isBytes(value) ? Buffer.from(value) : Buffer.from(unquoted(exactJson.stringify(value)));
}

/**
 * Replaces a file, or the file that a symbolic link names, unless it has this content and mode already.
 *
 * @param mode - By default that of the existing file.
 * @returns Whether it was replaced.
 * @throws CommandFailure
 */
export async function updateFile(file: string, content: Buffer, mode?: number): Promise<boolean> {
  try {
    const existing = await regularFileAt(file);
    if (existing === null) {
      await replaceFile(file, [content], mode);
      return true;
    }
    const currentMode = existing.mode & 0o777;
    const mayBeCurrent = existing.size === content.length && (mode ?? currentMode) === currentMode;
    if (mayBeCurrent && content.equals(await readFile(file))) {
      return false;
    }
    await replaceFile(await realpath(file), [content], mode ?? currentMode);
    return true;
  } catch (error) {
    throw error instanceof CommandFailure
      ? error
      : new CommandFailure(`${file} cannot be written: ${messageOf(error)}`);
  }
}

/** Null if nothing is there. @throws CommandFailure for anything else, because a rename would replace even `/dev/null`. */
export async function regularFileAt(file: string): Promise<Stats | null> {
  const stats = await stat(file).catch(() => null);
  if (file === '' || file === '-' || stats?.isFile() === false) {
    throw new CommandFailure(
      `--out must name a regular file, not ${JSON.stringify(file)}. \`raftctl get KEY\` prints a value.`,
      exitCodes.wrongUse,
    );
  }
  return stats;
}
