import { isUtf8 } from 'node:buffer';
import { valueDepthMax } from '../../../../src/shared/rules/limits.js';
import { validateKey } from '../../../../src/shared/rules/keys.js';
import { scanValue } from '../../../../src/shared/lib/json/json-scanner.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { isObject } from '../input.js';
import { etcdMembers } from './detect-source.js';
import type { Source } from './detect-source.js';
import { bytesSuffix, omissions } from './entry.js';
import type { Entry, Skipped } from './entry.js';
import type { ImportFile } from './import-file.js';
import { expectedFormats, jsonMembers } from './json-members.js';
import type { JsonMember } from './json-members.js';

export interface ReadOptions {
  readonly source: Source;
  /** Values of etcd and Consul that are valid JSON are stored as JSON, not as strings. */
  readonly json?: boolean;
  /** Accepts an etcd listing that lacks pages or values, and keys that cannot be stored. */
  readonly partial?: boolean;
}

/** What `consul kv export` writes, in lower case. Consul's HTTP API adds more, but always has `Flags`. */
const consulMembers = ['key', 'value', 'flags', 'namespace', 'partition'];

/** @throws CommandFailure where the file is malformed. */
export async function* readEntries(file: ImportFile, options: ReadOptions): AsyncGenerator<Entry | Skipped, void> {
  if (options.source === 'etcd') {
    yield* etcdEntries(file, options);
    return;
  }
  for await (const member of jsonMembers(file)) {
    yield options.source === 'raftdb' ? raftdbEntry(member) : consulEntry(member, options);
  }
}

/** @throws CommandFailure if the file looks like the output of `etcdctl get --keys-only`, and `--partial` does not allow that. */
export async function refuseKeysOnly(file: ImportFile, { source, partial }: ReadOptions): Promise<void> {
  if (source !== 'etcd' || partial === true) {
    return;
  }
  let keys = 0;
  for await (const { name, text } of jsonMembers(file, 'kvs')) {
    if (name === 'kvs' && text !== 'null') {
      if ('value' in recordOf(text)) {
        return;
      }
      keys += 1;
    }
  }
  // etcd omits an empty value, so a single key without one proves nothing.
  if (keys > 1) {
    throw invalid(
      'The etcd export has no values. Export again without --keys-only, or add --partial to import empty values.',
    );
  }
}

function raftdbEntry({ name, text }: JsonMember): Entry | Skipped {
  if (name?.endsWith(bytesSuffix) !== true) {
    return storable({ key: name ?? '', json: text });
  }
  const key = name.slice(0, -bytesSuffix.length);
  return storable({ key, bytes: fromBase64(JSON.parse(text), { key, field: 'value' }) });
}

async function* etcdEntries(file: ImportFile, options: ReadOptions): AsyncGenerator<Entry | Skipped, void> {
  for await (const { name, text } of jsonMembers(file, 'kvs')) {
    if (!etcdMembers.includes(name)) {
      throw unknownFormat(`An etcd export has no member ${JSON.stringify(name)}`);
    }
    if (name === 'more' && text === 'true' && options.partial !== true) {
      throw invalid(
        'The etcd export is incomplete ("more": true). Export again without --limit, or add --partial to import this page.',
      );
    }
    if (name === 'kvs' && text !== 'null') {
      yield etcdEntry(recordOf(text), options);
    }
  }
}

function etcdEntry({ key: encoded, value, lease }: ForeignRecord, options: ReadOptions): Entry | Skipped {
  const key = fromBase64(encoded, { key: encoded, field: 'key' });
  const bytes = fromBase64(value ?? '', { key: encoded, field: 'value' });
  if (!isUtf8(key)) {
    return { key: encoded, why: 'its key, shown in base64, is not UTF-8 text' };
  }
  return Number(lease ?? 0) === 0
    ? fileEntry(key.toString(), bytes, options)
    : { key: key.toString(), why: omissions.leased };
}

function consulEntry({ text }: JsonMember, options: ReadOptions): Entry | Skipped {
  const record = recordOf(text);
  const { key, value, session } = record;
  const hasFlags = 'flags' in record;
  // Other tools also print arrays of keys and values, such as `raftctl ls -o json`.
  if (!('value' in record) || !(hasFlags || Object.keys(record).every((name) => consulMembers.includes(name)))) {
    throw unknownFormat(`The entry ${JSON.stringify(key)} is not Consul's, which has only "key", "value" and "flags"`);
  }
  const bytes = fromBase64(value ?? '', { key, field: 'value' });
  // A file without flags is written by hand, and words such as `blue` or `8080` are valid base64.
  if (!hasFlags && !isUtf8(bytes) && /^[^=]{1,64}$/.test(value as string)) {
    throw invalid(
      `The value of the entry ${JSON.stringify(key)} looks like plain text. Encode it in base64, or add "flags": 0 if it is encoded binary data.`,
    );
  }
  if (typeof session === 'string' && session !== '') {
    return { key, why: omissions.locked };
  }
  // Consul's web interface creates such keys for folders.
  return bytes.length === 0 && key.endsWith('/') ? { key, why: omissions.folder } : fileEntry(key, bytes, options);
}

type ForeignRecord = Readonly<Record<string, unknown>> & { readonly key: string };

/** Member names are in lower case: Consul reads them in any case, and its HTTP API capitalizes them. */
function recordOf(text: string): ForeignRecord {
  const parsed: unknown = JSON.parse(text);
  const members = Object.entries(isObject(parsed) ? parsed : {});
  const record = Object.fromEntries(members.map(([name, member]) => [name.toLowerCase(), member]));
  if (typeof record.key !== 'string') {
    throw unknownFormat('Every entry needs a "key"');
  }
  return record as ForeignRecord;
}

function fromBase64(encoded: unknown, { key, field }: { readonly key: string; readonly field: string }): Buffer {
  const bytes = Buffer.from(typeof encoded === 'string' ? encoded : '', 'base64');
  // Node.js ignores invalid characters. The `base64` tool wraps its lines, and some encoders omit the padding.
  const bare = (text: string): string => text.replace(/[\r\n]/g, '').replace(/={1,2}$/, '');
  // Plain words such as `my-value` fit the URL-safe alphabet, so it counts only if the result is text.
  const alphabets: readonly BufferEncoding[] = isUtf8(bytes) ? ['base64', 'base64url'] : ['base64'];
  if (typeof encoded !== 'string' || !alphabets.some((alphabet) => bare(encoded) === bare(bytes.toString(alphabet)))) {
    throw invalid(`The ${field} of the entry ${JSON.stringify(key)} must be a base64 string.`);
  }
  return bytes;
}

/** UTF-8 becomes a string, and anything else bytes. */
export function fileEntry(key: string, bytes: Buffer, { json }: Pick<ReadOptions, 'json'>): Entry | Skipped {
  if (!isUtf8(bytes)) {
    return storable({ key, bytes });
  }
  const text = bytes.toString();
  return storable({ key, json: json === true ? jsonOrString(text) : JSON.stringify(text) });
}

function jsonOrString(text: string): string {
  try {
    JSON.parse(text);
    return text.trim();
  } catch {
    return JSON.stringify(text);
  }
}

/** Applies the limits that are the same on every cluster. */
export function storable(entry: Entry): Entry | Skipped {
  const { key } = entry;
  const check = validateKey(key);
  if (check.kind === 'invalid') {
    return { key, why: check.reason };
  }
  const kind = 'json' in entry ? scanValue(Buffer.from(entry.json), { depthMax: valueDepthMax }).kind : 'value';
  if (kind === 'value') {
    return entry;
  }
  // The syntax is already checked. Nodes are stricter than JSON in these two respects.
  return {
    key,
    why: kind === 'tooDeep' ? `it is nested deeper than ${valueDepthMax} levels` : 'it contains an unpaired surrogate',
  };
}

function unknownFormat(problem: string): CommandFailure {
  return invalid(`${problem}. ${expectedFormats}`);
}

function invalid(message: string): CommandFailure {
  return new CommandFailure(message, exitCodes.wrongUse);
}
