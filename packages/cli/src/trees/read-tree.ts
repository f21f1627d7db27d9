import ignore from 'ignore';
import type { KeySchemas } from '../config/key-schemas.js';
import type { Doubts } from '../confirm.js';
import type { DocumentFlags, Format } from '../documents/formats.js';
import { beyondLimit, treeLimits } from '../documents/limits.js';
import { mergeFiles } from '../documents/merge-files.js';
import { readConfigFile } from '../documents/read-document.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { isDirectory, nameOf } from '../input.js';
import { detectSource } from '../import-export/detect-source.js';
import type { Source } from '../import-export/detect-source.js';
import { bytesOf, isExport } from '../import-export/entry.js';
import type { Entry, Origin, Skipped } from '../import-export/entry.js';
import { inMemory, openImportFile } from '../import-export/import-file.js';
import type { ImportFile } from '../import-export/import-file.js';
import { jsonMembers } from '../import-export/json-members.js';
import { readEntries, refuseKeysOnly, storable } from '../import-export/read-entries.js';
import type { ReadOptions } from '../import-export/read-entries.js';
import type { Output } from '../output/output.js';
import { directoryEntries } from './directory-entries.js';
import { refuseIgnoredFiles } from './git-ignored.js';
import { duplicateKey, nestedEntries } from './nested-entries.js';
import type { Destination } from './nested-entries.js';

export interface TreeOptions extends Omit<ReadOptions, 'source'>, Omit<DocumentFlags, 'format'>, Destination {
  readonly format?: Format | 'export';
  /** Patterns as in `.gitignore`. */
  readonly exclude?: readonly string[];
  readonly includeIgnored?: boolean;
}

/** What a prefix should contain. All keys include the prefix. */
export interface Tree {
  readonly prefix: string;
  /** The prefix is the name of one key, and matches no other. */
  readonly isSingleKey?: boolean;
  readonly source: Origin;
  readonly entries: ReadonlyMap<string, Entry>;
  /** When the entries with a TTL expire, by `performance.now()`. Only a backup has such entries. */
  readonly deadlines?: ReadonlyMap<string, number>;
  /** Only an export has these. In any other source, a key that cannot be stored is an error. */
  readonly skipped: readonly Skipped[];
  /** Whether pruning leaves this key alone, as for `--exclude`. */
  readonly excludes?: (key: string) => boolean;
  /** In a recovery, the number of keys that were skipped because they had a lease or a TTL. */
  readonly expiring?: number;
  /** Those of a backup, which conceal its values also in a cluster that lacks them. */
  readonly schemas?: KeySchemas;
}

/** Reads and validates a whole directory or file. @throws CommandFailure */
export async function readTree(
  path: string,
  options: TreeOptions,
  { output, doubts }: { readonly output: Output; readonly doubts: Doubts },
): Promise<Tree> {
  const { prefix, format, document } = options;
  if (isDirectory(path)) {
    return readDirectory(path, options);
  }
  if (options.exclude !== undefined) {
    throw new CommandFailure('--exclude applies only to a directory.', exitCodes.wrongUse);
  }
  if (format === 'export') {
    const file = await openImportFile(path);
    try {
      return await readExport(file, { ...options, source: await detectSource(file) });
    } finally {
      await file.close?.();
    }
  }
  const name = nameOf(path);
  const parsed = await readConfigFile(path, { format }, doubts);
  if (format === undefined && parsed.format === 'json') {
    const file = inMemory(name, parsed.documents[0]?.toJson() ?? '');
    const source = await foreignSource(file);
    if (source !== null) {
      return readExport(file, { ...options, source });
    }
  }
  const file = inMemory(name, mergeFiles([parsed], { document }));
  return collect(nestedEntries(file, options, output), parsed.format, { name, prefix });
}

async function readDirectory(path: string, options: TreeOptions): Promise<Tree> {
  const { prefix, format, document, exclude = [] } = options;
  if ((format ?? document) !== undefined) {
    const flag = format === undefined ? '--document' : '--format';
    throw new CommandFailure(`${path} is a directory, whose files are not parsed. Remove ${flag}.`, exitCodes.wrongUse);
  }
  // Git would match nothing for `./name`, and the file would be published.
  const patterns = ignore({ ignorecase: false, allowRelativePaths: true }).add(
    exclude.map((each) => each.replace(/^\.\//, '/')),
  );
  const isExcluded = (name: string): boolean => name !== '' && patterns.ignores(name);
  const tree = await collect(directoryEntries(path, { ...options, isExcluded }), 'directory', { name: path, prefix });
  if (options.includeIgnored !== true) {
    await refuseIgnoredFiles(
      path,
      Array.from(tree.entries.keys(), (key) => key.slice(prefix.length)),
    );
  }
  return { ...tree, excludes: (key) => isExcluded(key.slice(prefix.length)) };
}

async function readExport(file: ImportFile, options: TreeOptions & ReadOptions): Promise<Tree> {
  const tree = await collect(readEntries(file, options), options.source, { name: file.name, prefix: options.prefix });
  await refuseKeysOnly(file, options);
  return tree;
}

/** Null for nested JSON. @throws CommandFailure if it could as well be the output of `raftctl export`. */
async function foreignSource(file: ImportFile): Promise<Source | null> {
  const source = await detectSource(file);
  if (source !== 'raftdb') {
    return source;
  }
  for await (const { name } of jsonMembers(file)) {
    if (/[/\0]/.test(name ?? '')) {
      throw new CommandFailure(
        `${file.name} may be an export, because it has the member ${JSON.stringify(name)}. Add --format export to store each member as one value, or --format json to split objects into keys. To copy a folder within a cluster, use \`raftctl cp --prefix\`.`,
        exitCodes.wrongUse,
      );
    }
  }
  return null;
}

async function collect(
  found: AsyncIterable<Entry | Skipped>,
  source: Origin,
  { name, prefix }: { readonly name: string; readonly prefix: string },
): Promise<Tree> {
  const entries = new Map<string, Entry>();
  const skipped: Skipped[] = [];
  let bytes = 0;
  for await (const relative of found) {
    const key = prefix + relative.key;
    const entry = 'why' in relative ? { ...relative, key } : storable({ ...relative, key });
    if ('why' in entry) {
      if (!isExport(source)) {
        throw new CommandFailure(`Cannot import ${JSON.stringify(key)}: ${entry.why}`, exitCodes.wrongUse);
      }
      skipped.push(entry);
    } else {
      if (entries.has(key) && !isExport(source)) {
        throw duplicateKey(key);
      }
      entries.set(key, entry);
      bytes += bytesOf(entry);
    }
    if (entries.size + skipped.length > treeLimits.keysMax || bytes > treeLimits.mebibytesMax * 2 ** 20) {
      throw beyondLimit(
        name,
        `${treeLimits.keysMax} keys or ${treeLimits.mebibytesMax} MiB for an import with --prefix`,
      );
    }
  }
  return { prefix, source, entries, skipped };
}
