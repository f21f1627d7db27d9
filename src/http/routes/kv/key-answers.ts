import type { Count, Deleted } from '../../../api/answers.js';
import { decodeText } from '../../../lib/bytes.js';
import type { WriteResult } from '../../../services/kv/key.service.js';
import { itemJson, leaseText } from '../../../state-machine/index.js';
import type { FolderResult, Lifetime, RangeResult, StoredValue } from '../../../state-machine/index.js';
import { Answer, joinIfRoom, jsonAnswer } from '../../index.js';
import type { BodyText, HeaderList, Socket } from '../../index.js';
import { contentHeaders, textHeaders } from '../shared/content-headers.js';
import type { KeyForm } from '../shared/read-options.js';
import { entityTag } from './conditions.js';
import type { Preconditions } from './conditions.js';

const quote = 0x22;
const backslash = 0x5c;

/** A cache must revalidate the entity tag before each use. Answers without one are not stored at all. */
const asksFirst: HeaderList = ['cache-control', 'no-cache'];

interface ReadKey {
  readonly key: string;
  readonly stored: StoredValue;
  /** Null if it stays for good. */
  readonly lifetime: Lifetime | null;
  readonly form: KeyForm;
  readonly socket: Socket;
}

/** The answer to a read of one key with conditions. @throws Problem CONDITION_FAILED. */
export function conditionalAnswer(
  conditions: Preconditions | null,
  read: ReadKey & { readonly headers: HeaderList },
): Answer {
  const { modRevision } = read.stored;
  if (conditions?.matches(modRevision) === false) {
    throw conditions.failure(modRevision);
  }
  return conditions?.knows(modRevision) === true ? notModifiedAnswer(read.stored, read.headers) : keyAnswer(read);
}

/** 200 with one key. Its value is the text that was written. */
function keyAnswer(read: ReadKey & { readonly headers: HeaderList }): Answer {
  const { stored, form } = read;
  const etag = entityTag(stored.modRevision);
  const isText = form === 'raw' && stored.value[0] === quote;
  const body = joinIfRoom(read.socket, isText ? [stringContent(stored.value)] : keyParts(read));
  return new Answer(
    200,
    [...(isText ? textHeaders : contentHeaders), ...read.headers, 'etag', etag, ...asksFirst],
    body,
  );
}

/** 304: the client has this version. */
function notModifiedAnswer(stored: StoredValue, headers: HeaderList): Answer {
  return new Answer(304, [...headers, 'etag', entityTag(stored.modRevision), ...asksFirst], null);
}

/** 200 with a page of keys. */
export function rangeAnswer(page: {
  range: RangeResult | FolderResult;
  /** Null if the key stays for good. */
  lifetimeOf: (key: string) => Lifetime | null;
  keysOnly: boolean;
  revision: number;
  headers: HeaderList;
  socket: Socket;
}): Answer {
  const parts: BodyText[] = ['{"items":['];
  for (const [place, item] of page.range.items.entries()) {
    parts.push(place === 0 ? '' : ',', ...itemJson(item, page.keysOnly, leftJson(page.lifetimeOf(item.key))));
  }
  const folders = 'prefixes' in page.range ? `,"prefixes":${JSON.stringify(page.range.prefixes)}` : '';
  parts.push(`]${folders},"next":${JSON.stringify(page.range.next)},"revision":${page.revision}}\n`);
  return new Answer(200, [...contentHeaders, ...page.headers], joinIfRoom(page.socket, parts));
}

/** 200 with a number of keys. */
export function countAnswer(count: Count, headers: HeaderList): Answer {
  return new Answer(200, [...contentHeaders, ...headers], `${JSON.stringify(count)}\n`);
}

/**
 * The answer to a write.
 *
 * @param write - `isOneKey`: whether the answer names the revision of one key; `preconditions`: those that it had.
 * @throws Problem CONDITION_FAILED.
 */
export function resultAnswer(
  result: WriteResult,
  write: { readonly isOneKey: boolean; readonly preconditions: Preconditions | null },
): Answer {
  switch (result.kind) {
    case 'written':
      return writtenAnswer(result.revision, write.isOneKey);
    case 'deleted':
      return jsonAnswer({ revision: result.revision, deleted: result.deleted } satisfies Deleted);
    case 'conditionFailed':
      throw write.preconditions?.failure(result.modRevision) ?? new Error('a write without a condition failed by one');
  }
}

function writtenAnswer(revision: number, isOneKey: boolean): Answer {
  const headers = isOneKey ? [...contentHeaders, 'etag', entityTag(revision)] : contentHeaders;
  return new Answer(200, headers, `{"revision":${revision}}\n`);
}

function keyParts({ key, stored, lifetime, form }: ReadKey): BodyText[] {
  switch (form) {
    case 'plain':
      return [`{${JSON.stringify(key)}:`, stored.value, '}\n'];
    case 'meta':
      return [...itemJson({ key, ...stored }, false, leftJson(lifetime)), '\n'];
    case 'raw':
      return [stored.value];
  }
}

/** Further members of a JSON object. */
function leftJson(lifetime: Lifetime | null): string {
  if (lifetime === null) {
    return '';
  }
  return 'lease' in lifetime ? `,"lease":"${leaseText(lifetime.lease)}"` : `,"remainingMs":${lifetime.ttlMs}`;
}

/** The text inside a JSON string. */
function stringContent(quoted: Uint8Array): BodyText {
  return quoted.includes(backslash) ? (JSON.parse(decodeText(quoted)) as string) : quoted.subarray(1, -1);
}
