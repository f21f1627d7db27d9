import type { BatchResult } from '../../../src/shared/protocol/batches.js';
import { depthOf, exactJson } from './exact-json.js';
import { isStandard } from './json-format.js';
import type { JsonFormat } from './json-format.js';
import type { Operation } from './requests/call.js';
import { toBase64 } from './values/bytes.js';

/* Gets, puts, increments and deletes as operations of a batch. Their JSON is made only if they join one. */

/** The limit of the nodes. */
const valueDepthMax = 128;

/** Where a write applies. */
export interface WriteTarget {
  readonly key: string;
  readonly options: {
    readonly ttl?: string | undefined;
    readonly lease?: string | undefined;
    readonly keepTtl?: boolean | undefined;
    readonly ifRevision?: number | '*' | undefined;
    readonly ifMissing?: boolean | undefined;
  };
  readonly under: { readonly lock: string; readonly fence: number } | null;
}

interface Read {
  readonly key: string;
  readonly options: {
    readonly level?: string | undefined;
    readonly revision?: number | undefined;
    readonly minRevision?: number | undefined;
  };
  readonly format: JsonFormat;
}

/**
 * Undefined for a read that may wait for a revision, which would hold up the others, and for a format of the program, whose result could
 * depend on the shape of the response.
 */
export function getOperation({ key, options, format }: Read, form: 'value' | 'item'): Operation | undefined {
  if (
    options.revision !== undefined ||
    options.minRevision !== undefined ||
    (!isStandard(format) && format !== exactJson)
  ) {
    return undefined;
  }
  return {
    level: options.level ?? 'consistent',
    isExact: format === exactJson,
    toJson: () => `{"op":"get","key":${JSON.stringify(key)}}`,
    bodyOf: form === 'item' ? itemOf : valueOf,
  };
}

/** @param value - JSON in the client's format, or bytes. */
export function putOperation(target: WriteTarget, value: string | Uint8Array, format: JsonFormat): Operation {
  const toJson = (valueLengthMax: number): string | null => {
    if (value.length > valueLengthMax || (typeof value === 'string' && !isHarmless(value, format))) {
      return null;
    }
    return writeJson(
      'put',
      target,
      typeof value === 'string' ? `,"value":${value}` : `,"value":"${toBase64(value)}","encoding":"base64"`,
    );
  };
  return { level: null, toJson, bodyOf: ({ revision }) => ({ revision }) };
}

/** @param members - Its amounts, lifetime and fence. */
export function incrementOperation(key: string, members: Readonly<Record<string, unknown>>): Operation {
  return {
    level: null,
    toJson: () => `{"op":"increment","key":${JSON.stringify(key)}${membersOf(members)}}`,
    bodyOf: ({ value, revision, remainingMs }) =>
      remainingMs === undefined ? { value, revision } : { value, revision, remainingMs },
  };
}

export function deleteOperation(target: WriteTarget): Operation {
  return {
    level: null,
    toJson: () => writeJson('delete', target, ''),
    bodyOf: ({ revision, deleted }) => ({ revision, deleted }),
  };
}

/** The members of a put that concern its lifetime. `keepTtl: false` is left out, because `isFinal` looks only for the name. */
export function lifetimeOf({
  ttl,
  lease,
  keepTtl,
}: WriteTarget['options']): Pick<WriteTarget['options'], 'ttl' | 'lease' | 'keepTtl'> {
  return { ttl, lease, keepTtl: keepTtl === true ? true : undefined };
}

function writeJson(op: string, { key, options, under }: WriteTarget, value: string): string | null {
  const { ifMissing, ifRevision = ifMissing === true ? 0 : undefined } = options;
  const isRevision = ifRevision === '*' || (Number.isSafeInteger(ifRevision) && Number(ifRevision) >= 0);
  if (ifRevision !== undefined && (!isRevision || (ifMissing === true && ifRevision !== 0))) {
    return null;
  }
  const { ttl, lease, keepTtl } = lifetimeOf(options);
  const head = `{"op":"${op}","key":${JSON.stringify(key)}`;
  return `${head}${membersOf({ ttl, lease, keepTtl, ifRevision, lock: under?.lock, fence: under?.fence })}${value}}`;
}

/** The members that are set, each after a comma. Most writes have none, for which `JSON.stringify` is slow. */
function membersOf(members: Readonly<Record<string, unknown>>): string {
  let json = '';
  for (const name in members) {
    json += members[name] === undefined ? '' : `,"${name}":${JSON.stringify(members[name])}`;
  }
  return json;
}

/** Whether a value can neither make a node refuse the whole body, nor add members or operations of its own. */
function isHarmless(json: string, format: JsonFormat): boolean {
  const mayHaveLoneSurrogate = /\\ud[89a-f]/i.test(json);
  return depthOf(json) <= valueDepthMax && !mayHaveLoneSurrogate && (isStandard(format) || isJson(json));
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function itemOf({ item }: BatchResult): unknown {
  return item;
}

function valueOf({ item }: BatchResult): unknown {
  return item?.value;
}
