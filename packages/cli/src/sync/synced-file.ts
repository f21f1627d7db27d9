import type { Stats } from 'node:fs';
import { access, constants, readFile, readlink, realpath, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { exactJson, unquoted } from '../../../client/src/exact-json.js';
import { messageOf } from '../../../client/src/message-of.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { draftId, replaceFile } from '../output/replace-file.js';
import { hasMode, inheritAccess } from './file-access.js';

interface UpdateOptions {
  /** By default that of the existing file. */
  readonly mode?: number;
  /** Gets the absolute path of a file with the new content and permissions, and throws to keep the old one. */
  readonly check?: (candidate: string) => Promise<void>;
}

export interface Update {
  readonly isReplaced: boolean;
  readonly warnings: readonly string[];
}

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
 * @throws CommandFailure
 */
export async function updateFile(file: string, content: Buffer, { mode, check }: UpdateOptions): Promise<Update> {
  try {
    const existing = await regularFileAt(file);
    const mayBeCurrent = existing?.size === content.length && (mode === undefined || hasMode(existing, mode));
    if (mayBeCurrent && content.equals(await readFile(file))) {
      // A check that cannot work is then noticed at the start, and not at the first change.
      await check?.(await realpath(file));
      return { isReplaced: false, warnings: [] };
    }
    const target = await targetOf(file);
    let warnings: readonly string[] = [];
    await replaceFile(target, [content], {
      draft: check === undefined ? undefined : await candidateFor(target),
      prepare: async (draft) => {
        warnings = await inheritAccess(draft, existing && { path: target, stats: existing }, mode);
        await check?.(draft);
      },
    });
    return { isReplaced: true, warnings: warnings.map((warning) => `${file} ${warning}`) };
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

/** It keeps the extension, by which programs choose a parser, and is hidden, so that `include *.conf` does not load it. */
async function candidateFor(target: string): Promise<string> {
  return join(await realpath(dirname(target)), `.${draftId()}.${basename(target)}`);
}

function writeFailure(file: string, error: unknown): CommandFailure {
  return error instanceof CommandFailure ? error : new CommandFailure(`${file} cannot be written: ${messageOf(error)}`);
}
