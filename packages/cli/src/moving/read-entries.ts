import { isUtf8 } from 'node:buffer';
import { valueDepthMax } from '../../../../src/state-machine/commands/values.js';
import { validateKey } from '../../../../src/state-machine/commands/keys.js';
import { scanValue } from '../../../../src/state-machine/json/json-scanner.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { isObject } from '../input.js';
import type { ImportFile } from './import-file.js';
import { jsonMembers } from './json-members.js';
import type { JsonMember } from './json-members.js';

export type Source = 'raftdb' | 'etcd' | 'consul';

export interface Entry {
  readonly key: string;
  readonly json: string;
}

/** A key that raftdb cannot store. */
export interface Skipped {
  readonly key: string;
  readonly why: string;
}

export interface ReadOptions {
  readonly source: Source;
  /** Values of etcd and Consul that are valid JSON are stored as JSON, not as strings. */
  readonly json?: boolean;
  /** Accepts one page of an etcd listing. */
  readonly partial?: boolean;
}

const etcdMembers: readonly unknown[] = ['header', 'kvs', 'more', 'count'];

/** Tells the files of `raftctl export`, `etcdctl get -w json` and `consul kv export` apart, usually by their first members. */
export async function detectSource(file: ImportFile): Promise<Source> {
  let hasHeader = false;
  for await (const { name, text } of jsonMembers(file, 'kvs')) {
    if (!etcdMembers.includes(name)) {
      return name === null ? 'consul' : 'raftdb';
    }
    if (name === 'header') {
      const header: unknown = JSON.parse(text);
      hasHeader = isObject(header) && 'cluster_id' in header;
    } else if (hasHeader && name === 'kvs') {
      break;
    }
  }
  // The export of an empty etcd has no `kvs`.
  return hasHeader ? 'etcd' : 'raftdb';
}

/** @throws CommandFailure where the file is malformed. */
export async function* readEntries(file: ImportFile, options: ReadOptions): AsyncGenerator<Entry | Skipped, void> {
  const { source } = options;
  for await (const member of jsonMembers(file, source === 'etcd' ? 'kvs' : undefined)) {
    if (source === 'raftdb') {
      yield storable(member.name ?? '', member.text);
    } else if (source === 'consul' || (member.name === 'kvs' && member.text !== 'null')) {
      yield converted(recordOf(member.text, source), options);
    } else {
      checkEtcdMember(member, options);
    }
  }
}

/** Applies the limits that are the same on every cluster. */
function storable(key: string, json: string): Entry | Skipped {
  const check = validateKey(key);
  if (check.kind === 'invalid') {
    return { key, why: check.reason };
  }
  const { kind } = scanValue(Buffer.from(json), { depthMax: valueDepthMax });
  if (kind === 'value') {
    return { key, json };
  }
  // The syntax is already checked. Nodes are stricter than JSON in these two respects.
  return {
    key,
    why: kind === 'tooDeep' ? `it is nested deeper than ${valueDepthMax} levels` : 'it contains an unpaired surrogate',
  };
}

interface ForeignRecord {
  readonly key: string;
  readonly value?: unknown;
  readonly lease?: unknown;
}

function recordOf(text: string, source: Source): ForeignRecord {
  const record: unknown = JSON.parse(text);
  if (
    !isObject(record) ||
    typeof record.key !== 'string' ||
    (source === 'consul' && !('flags' in record && 'value' in record))
  ) {
    throw unknownFormat(`Every entry needs ${source === 'consul' ? '"key", "flags" and "value"' : 'a "key"'}`);
  }
  return { key: record.key, value: record.value, lease: record.lease };
}

function converted(record: ForeignRecord, { source, json }: ReadOptions): Entry | Skipped {
  const key = source === 'etcd' ? fromBase64(record, 'key') : record.key;
  const value = fromBase64(record, 'value');
  if (key === null || value === null) {
    return { key: key ?? record.key, why: 'it is not UTF-8 text' };
  }
  if (Number(record.lease ?? 0) !== 0) {
    return { key, why: 'it belongs to a lease' };
  }
  // Consul's web interface creates such keys for folders.
  if (source === 'consul' && value === '' && key.endsWith('/')) {
    return { key, why: 'it is a folder without a value' };
  }
  return storable(key, json === true ? jsonOrString(value) : JSON.stringify(value));
}

/** A missing field is empty. @returns Null for binary data. */
function fromBase64(record: ForeignRecord, field: 'key' | 'value'): string | null {
  const encoded = record[field] ?? '';
  const bytes = Buffer.from(typeof encoded === 'string' ? encoded : '', 'base64');
  // Node skips what is not base64. `base64` wraps its lines, and some encoders omit the padding.
  const bare = (text: string): string => text.replace(/[\r\n]/g, '').replace(/={1,2}$/, '');
  // Plain words such as `my-value` fit the URL-safe alphabet, so it counts only if the result is text.
  const alphabets: readonly BufferEncoding[] = isUtf8(bytes) ? ['base64', 'base64url'] : ['base64'];
  if (typeof encoded !== 'string' || !alphabets.some((alphabet) => bare(encoded) === bare(bytes.toString(alphabet)))) {
    throw new CommandFailure(
      `The ${field} of the entry ${JSON.stringify(record.key)} must be a base64 string.`,
      exitCodes.wrongUse,
    );
  }
  return isUtf8(bytes) ? bytes.toString() : null;
}

function jsonOrString(text: string): string {
  try {
    JSON.parse(text);
    return text.trim();
  } catch {
    return JSON.stringify(text);
  }
}

function checkEtcdMember({ name, text }: JsonMember, { partial }: ReadOptions): void {
  if (!etcdMembers.includes(name)) {
    throw unknownFormat(`An etcd export has no member ${JSON.stringify(name)}`);
  }
  if (name === 'more' && text === 'true' && partial !== true) {
    throw new CommandFailure(
      'The etcd export is incomplete ("more": true). Export again without --limit, or add --partial to import this page.',
      exitCodes.wrongUse,
    );
  }
}

function unknownFormat(problem: string): CommandFailure {
  return new CommandFailure(
    `${problem}. Expected the output of \`raftctl export\`, \`etcdctl get --prefix "" -w json\` or \`consul kv export\`.`,
    exitCodes.wrongUse,
  );
}
