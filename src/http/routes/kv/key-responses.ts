import type { Socket } from 'node:net';
import type { Count, Deleted, DeletionPage } from '../../../shared/protocol/answers.js';
import type { ListedPage, WriteResult } from '../../../services/kv/key.service.js';
import { itemJson, lifetimeJson, valueJson } from '../../../state-machine/index.js';
import type { Lifetime, StoredValue } from '../../../state-machine/index.js';
import { HttpResponse, joinIfCapacity, jsonResponse } from '../../index.js';
import type { BodyText, HeaderList } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';
import type { KeyForm } from '../shared/read-options.js';
import { entityTag } from './conditions.js';
import type { Preconditions } from './conditions.js';
import { rawContent } from './raw-values.js';

/** `{"KEY": VALUE}` cannot have a member that names the encoding, so a header does. */
const base64Headers: HeaderList = [...contentHeaders, 'raftdb-encoding', 'base64'];

/** A cache must revalidate the entity tag before each use. Responses without one are not stored at all. */
const asksFirst: HeaderList = ['cache-control', 'no-cache'];

interface ReadKey {
  readonly key: string;
  readonly stored: StoredValue;
  /** Null if it never expires. */
  readonly lifetime: Lifetime | null;
  readonly form: KeyForm;
  readonly socket: Socket;
}

/** The response to a read of one key with conditions. @throws Problem CONDITION_FAILED. */
export function conditionalResponse(
  conditions: Preconditions | null,
  read: ReadKey & { readonly headers: HeaderList },
): HttpResponse {
  const { modRevision } = read.stored;
  if (conditions?.matches(modRevision) === false) {
    throw conditions.failure(modRevision);
  }
  return conditions?.knows(modRevision) === true ? notModifiedResponse(read.stored, read.headers) : keyResponse(read);
}

/** @param revision - The revision that was read; null for the current one. */
export function keyNotFoundText(revision: number | null): string {
  return revision === null
    ? 'Nothing is stored under this key.'
    : `Nothing was stored under this key at revision ${revision}.`;
}

/** 200 with one key. */
function keyResponse(read: ReadKey & { readonly headers: HeaderList }): HttpResponse {
  const { headers, body } = keyContent(read);
  return new HttpResponse(
    200,
    [...headers, ...read.headers, 'etag', entityTag(read.stored.modRevision), ...asksFirst],
    body,
  );
}

/** 304: the client has this version. */
function notModifiedResponse(stored: StoredValue, headers: HeaderList): HttpResponse {
  return new HttpResponse(304, [...headers, 'etag', entityTag(stored.modRevision), ...asksFirst], null);
}

/** 200 with a page of keys. */
export function rangeResponse(page: {
  range: ListedPage;
  /** Null if the key never expires. */
  lifetimeOf: (key: string) => Lifetime | null;
  isExpiring: (key: string) => boolean;
  keysOnly: boolean;
  markExpiring: boolean;
  revision: number;
  headers: HeaderList;
  socket: Socket;
}): HttpResponse {
  const parts: BodyText[] = ['{"items":['];
  for (const [index, item] of page.range.items.entries()) {
    const mark = page.markExpiring && page.isExpiring(item.key) ? ',"expiring":true' : '';
    parts.push(
      index === 0 ? '' : ',',
      ...itemJson(item, page.keysOnly, lifetimeJson(page.lifetimeOf(item.key)) + mark),
    );
  }
  const folders = 'prefixes' in page.range ? `,"prefixes":${JSON.stringify(page.range.prefixes)}` : '';
  const erased = page.range.erased === undefined ? '' : `,"erased":${JSON.stringify(page.range.erased)}`;
  parts.push(`]${folders}${erased},"next":${JSON.stringify(page.range.next)},"revision":${page.revision}}\n`);
  return new HttpResponse(200, [...contentHeaders, ...page.headers], joinIfCapacity(page.socket, parts));
}

/** 200 with a result that contains no stored value. */
export function summaryResponse(summary: Count | DeletionPage, headers: HeaderList): HttpResponse {
  return new HttpResponse(200, [...contentHeaders, ...headers], `${JSON.stringify(summary)}\n`);
}

/**
 * The response to a write.
 *
 * @param write - `isOneKey`: whether the response gets the entity tag of a single key.
 * @throws Problem CONDITION_FAILED.
 */
export function resultResponse(
  result: WriteResult,
  write: { readonly isOneKey: boolean; readonly preconditions: Preconditions | null },
): HttpResponse {
  switch (result.kind) {
    case 'written':
      return writtenResponse(result.revision, write.isOneKey);
    case 'deleted':
      return jsonResponse({ revision: result.revision, deleted: result.deleted } satisfies Deleted);
    case 'conditionFailed':
      throw write.preconditions?.failure(result.modRevision) ?? new Error('a write without a condition failed by one');
  }
}

function writtenResponse(revision: number, isOneKey: boolean): HttpResponse {
  const headers = isOneKey ? [...contentHeaders, 'etag', entityTag(revision)] : contentHeaders;
  return new HttpResponse(200, headers, `{"revision":${revision}}\n`);
}

function keyContent({ key, stored, lifetime, form, socket }: ReadKey): Pick<HttpResponse, 'headers' | 'body'> {
  switch (form) {
    case 'plain':
      return {
        headers: stored.isBytes === true ? base64Headers : contentHeaders,
        body: joinIfCapacity(socket, [`{${JSON.stringify(key)}:`, valueJson(stored), '}\n']),
      };
    case 'meta':
      return {
        headers: contentHeaders,
        body: joinIfCapacity(socket, [...itemJson({ key, ...stored }, false, lifetimeJson(lifetime)), '\n']),
      };
    case 'raw':
      return rawContent(stored, socket);
  }
}
