import { CommandFailure, exitCodes } from '../exit-codes.js';
import { decodeText, isDirectory, isYaml, nameOf, textDecoder } from '../input.js';
import { detectSource } from '../moving/detect-source.js';
import { isExport } from '../moving/entry.js';
import type { Entry, Origin, Skipped } from '../moving/entry.js';
import { openImportFile } from '../moving/import-file.js';
import type { ImportFile } from '../moving/import-file.js';
import { jsonMembers } from '../moving/json-members.js';
import { readEntries, storable } from '../moving/read-entries.js';
import type { ReadOptions } from '../moving/read-entries.js';
import type { Output } from '../output/output.js';
import { directoryEntries } from './directory-entries.js';
import { beyondLimit, fileMebibytesMax, treeLimits } from '../documents/limits.js';
import { duplicateKey, nestedEntries, notAMapping } from './nested-entries.js';

export interface TreeOptions extends Omit<ReadOptions, 'source'> {
  readonly prefix: string;
  readonly format?: 'yaml' | 'json' | 'export';
}

/** What a prefix should contain. All keys include the prefix. */
export interface Tree {
  readonly prefix: string;
  readonly source: Origin;
  readonly entries: ReadonlyMap<string, Entry>;
  /** Only an export has these. In any other source, a key that cannot be stored is an error. */
  readonly skipped: readonly Skipped[];
}

/** Reads and validates a whole directory or file. @throws CommandFailure */
export async function readTree(path: string, options: TreeOptions, output: Output): Promise<Tree> {
  const place = { name: nameOf(path), prefix: options.prefix };
  if (isDirectory(path)) {
    if (options.format !== undefined) {
      throw new CommandFailure(
        `${path} is a directory, whose files are not parsed. Remove --format.`,
        exitCodes.wrongUse,
      );
    }
    return collect(directoryEntries(path, options), 'directory', place);
  }
  const file = await openImportFile(path);
  try {
    const source = options.format === 'export' ? await detectSource(file) : (options.format ?? (await detect(file)));
    const entries = isExport(source)
      ? readEntries(file, { ...options, source })
      : nestedEntries(source === 'yaml' ? await asJson(file, output) : file, options.prefix, output);
    return await collect(entries, source, place);
  } finally {
    await file.close?.();
  }
}

async function detect(file: ImportFile): Promise<Origin> {
  if (isYaml(file.name, await startOf(file))) {
    return 'yaml';
  }
  const source = await detectSource(file);
  if (source !== 'raftdb') {
    return source;
  }
  for await (const { name } of jsonMembers(file)) {
    if (/[/\0]/.test(name ?? '')) {
      throw new CommandFailure(
        `${file.name} may be an export, because it has the member ${JSON.stringify(name)}. Add --format export to store each member as one value, or --format json to split objects into keys.`,
        exitCodes.wrongUse,
      );
    }
  }
  return 'json';
}

async function startOf(file: ImportFile): Promise<string> {
  for await (const chunk of file.chunks()) {
    return textDecoder(chunk, file.name)(chunk);
  }
  return '';
}

async function asJson(file: ImportFile, output: Output): Promise<ImportFile> {
  const { name } = file;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of file.chunks()) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > fileMebibytesMax.yaml * 2 ** 20) {
      throw beyondLimit(name, `${fileMebibytesMax.yaml} MiB for YAML`);
    }
  }
  const { yamlToJson } = await import('../documents/yaml-to-json.js');
  const json = yamlToJson({ name, text: decodeText(Buffer.concat(chunks), name) }, output);
  if (!json.startsWith('{')) {
    throw notAMapping(file);
  }
  return { name, chunks: () => [Buffer.from(json)] };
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
      bytes += Buffer.byteLength(key) + Buffer.byteLength('json' in entry ? entry.json : entry.bytes);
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
