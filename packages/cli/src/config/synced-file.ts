import type { Stats } from 'node:fs';
import { access, constants, readFile, readlink, stat } from 'node:fs/promises';
import { dirname, isAbsolute } from 'node:path';
import { exactJson, unquoted } from '../../../client/src/exact-json.js';
import { messageOf } from '../../../client/src/message-of.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { replaceFile } from '../output/replace-file.js';

/** The bytes that `get --file` saves for a value. */
export function fileContentOf(value: unknown): Buffer {
  return isBytes(value) ? Buffer.from(value) : Buffer.from(unquoted(exactJson.stringify(value)));
}

/** Reports a wrong path before there is anything to write. @throws CommandFailure */
export async function checkWritable(file: string): Promise<void> {
  try {
    await regularFileAt(file);
    await access(dirname(await targetOf(file)), constants.W_OK);
  } catch (error) {
    throw writeFailure(file, error);
  }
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
    const currentMode = existing === undefined ? undefined : existing.mode & 0o777;
    const mayBeCurrent = existing?.size === content.length && (mode ?? currentMode) === currentMode;
    if (mayBeCurrent && content.equals(await readFile(file))) {
      return false;
    }
    await replaceFile(await targetOf(file), [content], { mode: mode ?? currentMode, owner: existing });
    return true;
  } catch (error) {
    throw writeFailure(file, error);
  }
}

/** Undefined if nothing is there. @throws For anything else, because a rename would replace even `/dev/null`. */
async function regularFileAt(file: string): Promise<Stats | undefined> {
  const stats = await stat(file).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
      throw error;
    }
    return undefined;
  });
  if (file === '' || file === '-' || stats?.isFile() === false) {
    throw new CommandFailure(
      `--out must name a regular file, not ${JSON.stringify(file)}. \`raftctl get KEY\` prints a value.`,
      exitCodes.wrongUse,
    );
  }
  return stats;
}

/** Follows symbolic links, which must not form a loop. Unlike with `realpath`, the target need not exist. */
async function targetOf(file: string): Promise<string> {
  const link = await readlink(file).catch(() => null);
  // `join` would resolve a `..` without regard to linked directories.
  return link === null ? file : targetOf(isAbsolute(link) ? link : `${dirname(file)}/${link}`);
}

function writeFailure(file: string, error: unknown): CommandFailure {
  return error instanceof CommandFailure ? error : new CommandFailure(`${file} cannot be written: ${messageOf(error)}`);
}
