import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { isAbsolute, join, relative, sep } from 'node:path';
import { valueBytesMax } from '../../../../src/shared/rules/limits.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { checkedJson, decodeText } from '../input.js';
import type { Entry, Skipped } from '../import-export/entry.js';
import { fileEntry } from '../import-export/read-entries.js';
import { withoutPath } from '../redaction.js';
import { beyondLimit } from '../documents/limits.js';

/** A Kubernetes volume has its files in `..TIMESTAMP`, and links each visible name to them through `..data`. */
const ignoredNames = /^(?:\.git|\.hg|\.svn|\.DS_Store|\.\.data(?:_tmp)?|\.\.\d{4}_[\d_.]+)$/;

/** One entry for each file, named by its path. Whatever cannot be read is an error, because `--prune` would delete its key. */
export async function* directoryEntries(
  directory: string,
  { json = false, isExcluded }: { readonly json?: boolean; readonly isExcluded: (path: string) => boolean },
): AsyncGenerator<Entry | Skipped, void> {
  const root = await realpath(directory);
  async function* walk(folder: string, ancestors: readonly string[]): AsyncGenerator<Entry | Skipped, void> {
    const names = (await readdir(join(root, folder))).filter(
      (name) => !ignoredNames.test(name) && !isExcluded(folder + name),
    );
    for (const name of names.sort()) {
      const key = folder + name;
      const path = join(directory, key);
      const target = await resolveInside({ root, path });
      if (ancestors.includes(target)) {
        throw new CommandFailure(`${path} links to a directory that contains it. Remove the link.`, exitCodes.wrongUse);
      }
      const stats = await stat(target);
      if (stats.isDirectory()) {
        yield* isExcluded(`${key}/`) ? [] : walk(`${key}/`, [...ancestors, target]);
      } else if (!stats.isFile()) {
        yield { key, why: 'it is not a regular file' };
      } else if (stats.size > valueBytesMax) {
        throw beyondLimit(path, `${valueBytesMax / 2 ** 20} MiB for a value`);
      } else {
        const contents = await readFile(target);
        yield (json ? jsonEntry(key, contents) : null) ?? fileEntry(key, contents, {});
      }
    }
  }
  yield* walk('', [root]);
}

/** A link in a repository must not publish other files of the machine that imports it. */
async function resolveInside({ root, path }: { readonly root: string; readonly path: string }): Promise<string> {
  const target = await realpath(path).catch((error: unknown) => {
    const remedy = path.includes('\ufffd') ? 'Give it a name in UTF-8.' : 'If it is a link, repair or remove it.';
    throw new CommandFailure(`${path} cannot be read: ${withoutPath(error)}. ${remedy}`);
  });
  const inner = relative(root, target);
  if (inner.split(sep)[0] === '..' || isAbsolute(inner)) {
    throw new CommandFailure(`${path} links outside the directory. Replace the link with a copy.`, exitCodes.wrongUse);
  }
  return target;
}

/** Null if the file is not JSON. */
function jsonEntry(key: string, contents: Buffer): Entry | null {
  try {
    const text = decodeText(contents, key);
    checkedJson(text, key);
    return { key, json: text.trim() };
  } catch {
    return null;
  }
}
