import { SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import type { BatchResult } from '../../../../src/shared/protocol/batches.js';
import { PROBLEM_CONTENT_TYPE, problemJson, problemKinds } from '../../../../src/shared/protocol/problem-kinds.js';
import { exactJson } from '../exact-json.js';
import { deleteOperation, putOperation } from '../operations.js';
import type { Operation } from '../requests/call.js';
import { decodeUtf8, isBytes, toBase64 } from '../values/bytes.js';
import type { Exchange, WholeResponse } from './exchange.js';

/*
 * Plain reads and writes of one key travel in the client's batches (ADR 31). The caller gets the response that the node would have given to
 * the request itself, which the tests of framings compare.
 */

type Headers = WholeResponse['headers'];

/** Makes a response from a result, and from the headers of its batch. */
type Respond = (result: BatchResult, headers: Headers) => WholeResponse;

/** A node ignores the type of a value, and refuses only another charset. */
const plainType = /^[^;]*(?:; ?charset=utf-8)?$/i;

/** Undefined if the request has a header or parameter that only a request of its own can carry. */
export function operationOf(exchange: Exchange): Operation | undefined {
  const key = isPlain(exchange) ? keyOf(exchange.target.path) : null;
  const found = key === null ? null : operationFor(exchange, key);
  if (found === null) {
    return undefined;
  }
  const [{ level, toJson }, respond] = found;
  return {
    level,
    toJson,
    isExact: level !== null,
    needsOwnRefusal: true,
    bodyOf: (result) => respond(result, exchange.successHeaders()),
  };
}

function isPlain({ call }: Exchange): boolean {
  return (
    call.idempotencyKey === undefined &&
    Object.entries(call.headers).every(([name, value]) => name === 'content-type' && plainType.test(value))
  );
}

/** Null for other routes, and for a path that a node may decode differently or not at all. */
function keyOf(path: string): string | null {
  const encoded = /^\/key\/([\w%./:@~-]+)$/.exec(path)?.[1];
  try {
    return encoded === undefined ? null : decodeURIComponent(encoded);
  } catch {
    return null;
  }
}

function operationFor(
  { call, target, request }: Exchange,
  key: string,
): readonly [Omit<Operation, 'bodyOf'>, Respond] | null {
  const { body } = request;
  const { query } = target;
  if (call.method === 'PUT') {
    const value = body.length <= SMALL_BODY_BYTES && /^(?:ttl=\w+)?$/.test(query) ? decodeUtf8(body) : null;
    const where = { key, options: { ttl: target.only('ttl') }, under: null };
    return value === null ? null : [putOperation(where, value, exactJson), putResponse];
  }
  if (body.length > 0) {
    return null;
  }
  if (call.method === 'DELETE' && query === '') {
    return [deleteOperation({ key, options: {}, under: null }), deleteResponse];
  }
  // A large value must wait for the proxy's memory, and passes faster without being parsed.
  const toJson = (): string => `{"op":"get","key":${JSON.stringify(key)},"maxBytes":${SMALL_BODY_BYTES}}`;
  const isRead = call.method === 'GET' && /^(?:level=(?:consistent|default|stale))?$/.test(query);
  return isRead ? [{ level: target.only('level') ?? 'consistent', toJson }, getResponse] : null;
}

function getResponse({ item, detail = '' }: BatchResult, headers: Headers): WholeResponse {
  if (item === undefined) {
    return notFoundResponse(detail, headers);
  }
  const { key, value, modRevision } = item;
  const json = isBytes(value) ? `"${toBase64(value)}"` : exactJson.stringify(value);
  const encoding = isBytes(value) && { 'raftdb-encoding': 'base64' };
  return {
    status: 200,
    headers: { ...headers, ...encoding, etag: `"${modRevision}"`, 'cache-control': 'no-cache' },
    body: Buffer.from(`{${JSON.stringify(key)}:${json}}\n`),
  };
}

function notFoundResponse(detail: string, headers: Headers): WholeResponse {
  const code = 'KEY_NOT_FOUND';
  const { status, title } = problemKinds[code];
  const body = Buffer.from(problemJson({ status, title, code, detail, requestId: headers['x-request-id'] ?? '' }));
  return { status, headers: { ...withoutNoSniff(headers), 'content-type': PROBLEM_CONTENT_TYPE }, body };
}

function putResponse({ revision = 0 }: BatchResult, headers: Headers): WholeResponse {
  return {
    status: 200,
    headers: { ...headers, etag: `"${revision}"` },
    body: Buffer.from(`{"revision":${revision}}\n`),
  };
}

function deleteResponse({ revision, deleted }: BatchResult, headers: Headers): WholeResponse {
  const body = Buffer.from(`${JSON.stringify({ revision, deleted })}\n`);
  return { status: 200, headers: withoutNoSniff(headers), body };
}

function withoutNoSniff({ 'x-content-type-options': _, ...headers }: Headers): Headers {
  return headers;
}
