import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiResponse } from '@nestjs/swagger';
import {
  ApiFenceCluster,
  ApiIdempotency,
  ApiJsonResponse,
  ApiOption,
  ApiOptionalHeader,
  ApiProblems,
  ApiReadLevel,
  ApiRedirect,
  ApiTimeout,
  bodyProblems,
  headersOf,
  QueryParameter,
  requestIdHeader,
  revisionParameter,
  schemaRef,
  waitingProblems,
} from '../../index.js';
import type { ProblemCode } from '../../index.js';
import { deletedSchema, writtenSchema } from '../shared/common.dto.js';
import { LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from '../shared/read-options.js';
import { keepTtlDescription, listSchema, readExamples, readSchema, valueSchema, writeKeysSchema } from './key.dto.js';
import { BINARY_TYPE } from './raw-values.js';

const readProblems: readonly ProblemCode[] = [...waitingProblems, 'INVALID_LEVEL', 'TIMEOUT'];
/** Errors of every write of keys. */
export const writeProblems: readonly ProblemCode[] = [
  ...waitingProblems,
  'CROSS_SITE',
  'IDEMPOTENCY_KEY_REUSED',
  'EXPIRY_REJECTED',
  'OUTCOME_UNKNOWN',
  'STORAGE_FULL',
  'LOCK_LOST',
];
/** Errors of every body with values. */
export const valueProblems: readonly ProblemCode[] = ['VALUE_TOO_LARGE', 'SCHEMA_VIOLATION', ...bodyProblems];

const etag = headersOf({ ETag: 'The `modRevision` of the key in quotes.' });
export const readHeaders = {
  ...requestIdHeader,
  ...headersOf({
    'Raftdb-Consistency': 'Consistency level of the read.',
    'Raftdb-Revision': 'The revision that was read: the current one, or the one requested.',
    'Raftdb-Served-By': 'ID of the node that served the request.',
    'Raftdb-Last-Contact-Ms':
      'With level=stale: milliseconds since the last contact with the leader, 0 on the leader; absent if there was none.',
    'Raftdb-Known-Leader': 'With level=stale: ID of the leader; absent if unknown.',
  }),
};
const keyHeaders = { ...readHeaders, ...etag };
const valueHeaders = {
  ...keyHeaders,
  ...headersOf({ 'Raftdb-Encoding': '`base64` if the value is bytes, and the response has the default form.' }),
};
const tagged = { ...requestIdHeader, ...etag };

/**
 * The further types of a read with `raw`. OpenAPI selects a type by a header and not by a parameter, so under `content` they would make
 * generated clients treat every value as a file.
 */
const rawTypes = { 'x-raw-types': ['text/plain', BINARY_TYPE] };

/** `POST /key`. */
export function ApiWriteKeys(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Write keys', description: 'Writes all keys atomically, in one revision.' }),
    ApiBody({ required: true, schema: schemaRef(writeKeysSchema) }),
    ApiJsonResponse('Written.', writtenSchema),
    ApiLifetime(),
    ApiWrite(),
    ApiProblems([...writeProblems, ...valueProblems, 'LEASE_NOT_FOUND', 'INVALID_KEY', 'EMPTY_WRITE']),
  );
}

/** `GET /key`. */
export function ApiListKeys(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'List keys',
      description:
        'Returns a page of the keys with a prefix, in byte order. A page ends early, with `next` set, at about 8 MiB.',
    }),
    ApiOption('prefix', 'Only keys with this prefix. Default: all keys.', { type: 'string' }),
    ApiOption(
      'delimiter',
      'Lists one level. Keys that contain this after the prefix, such as `/`, are grouped into folders, which are returned as `prefixes`. It can be any string, but a transaction takes none. The key `a/` is inside the folder `a/`, and a folder takes no longer to list if it has many keys.',
      { type: 'string' },
    ),
    ApiOption('limit', `Maximum number of keys and folders per page. Default: ${LIST_LIMIT_DEFAULT}.`, {
      type: 'integer',
      minimum: 1,
      maximum: LIST_LIMIT_MAX,
    }),
    ApiOption('after', 'Only keys after this key, or after all keys of this folder.', { type: 'string' }),
    ApiOption('keysOnly', 'Omits the values.'),
    ApiOption(
      'countOnly',
      'Returns only the number of keys. Cannot be combined with `limit`, `after`, `delimiter` or `keysOnly`.',
    ),
    ApiOption(
      'markExpiring',
      'Adds `expiring` to the keys with a lease or TTL, also at a past `revision`, where a listing has neither `lease` nor `remainingMs`.',
    ),
    ApiOption(
      'markErased',
      'Returns `erased`, the keys that an erase has made unknown at `revision`, instead of refusing the page for them. Cannot be combined with `delimiter`, `countOnly` or `deleted`.',
    ),
    ApiOption(
      'deleted',
      'Returns `deletions`: the permanent keys that were deleted and not created again, as far as the history reaches, without erased ones. A page can be empty although more follow. Cannot be combined with `revision`, `delimiter` or `countOnly`.',
    ),
    ApiRevision('Pass the `revision` of the first page with later pages for a consistent listing.'),
    ApiRead(),
    ApiJsonResponse('A page of keys, or their count.', listSchema, readHeaders),
    ApiProblems([...readProblems, 'REVISION_GONE', 'INVALID_KEY']),
  );
}

/** `DELETE /key`. */
export function ApiDeletePrefix(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Delete keys by prefix', description: 'Atomically deletes all keys with a prefix.' }),
    QueryParameter({
      name: 'prefix',
      required: true,
      description: 'Must not be empty.',
      schema: { type: 'string', minLength: 1, example: 'example/' },
    }),
    ApiJsonResponse('Deleted.', deletedSchema),
    ApiWrite(),
    ApiProblems([...writeProblems, 'INVALID_KEY']),
  );
}

/** `GET /key/{path}`. */
export function ApiReadKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Read a key', description: 'Returns the value exactly as it was written.' }),
    ApiResponse({
      status: 200,
      description: 'The key.',
      headers: valueHeaders,
      content: { 'application/json': { schema: schemaRef(readSchema), examples: readExamples } },
      ...rawTypes,
    }),
    ApiReadOneKey(),
  );
}

/** `HEAD /key/{path}`. */
export function ApiHeadKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Read the headers of a key' }),
    ApiResponse({ status: 200, description: 'The key exists.', headers: valueHeaders }),
    ApiReadOneKey(),
  );
}

/** `PUT /key/{path}`. */
export function ApiPutKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'Write a key',
      description: 'The body is the value itself: JSON under any content type, or with `raw` any text or file.',
    }),
    // With a further type for `raw`, generated clients would not encode the body.
    ApiBody({ required: true, schema: schemaRef(valueSchema) }),
    ApiOption(
      'raw',
      `Stores the body as it is: UTF-8 as a string, and anything else or \`${BINARY_TYPE}\` as bytes. A text is stored as bytes too if the quotes and escapes of a JSON string would take it over the size limit.`,
    ),
    ApiJsonResponse('Written.', writtenSchema, tagged),
    ApiLifetime(),
    ApiOption(
      'keepTtl',
      `${keepTtlDescription} Keeping the lease of another client needs no permission for that lease. If the lease has just expired, the write fails with \`LEASE_NOT_FOUND\`.`,
    ),
    ApiWriteOneKey([...valueProblems, 'LEASE_NOT_FOUND']),
  );
}

/** `DELETE /key/{path}`. */
export function ApiDeleteKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Delete a key', description: 'Deleting a missing key succeeds with `deleted: 0`.' }),
    ApiJsonResponse('Deleted.', deletedSchema),
    ApiWriteOneKey([]),
  );
}

function ApiReadOneKey(): MethodDecorator {
  return applyDecorators(
    ApiPath(),
    ApiOption(
      'key',
      'The key, if the path is just `/key/`. For `.` and `..`, which browsers and proxies remove from paths. Write such keys in a transaction.',
      {
        type: 'string',
      },
    ),
    ApiOption('meta', 'Returns the key, value and revisions. Cannot be combined with `raw`.'),
    ApiOption(
      'raw',
      `Returns only the value: a string as \`text/plain\`, bytes as \`${BINARY_TYPE}\`, anything else as JSON.`,
    ),
    ApiRevision('Returns the value that the key had then.'),
    ApiOption(
      'history',
      'Returns the retained changes of the key, newest first. Cannot be combined with `meta`, `raw` or `revision`.',
    ),
    ApiOption(
      'before',
      'With `history`: only changes before this revision. Pass `next` for the next page.',
      revisionParameter,
    ),
    ApiOption('limit', `With \`history\`: maximum number of changes. Default: ${LIST_LIMIT_DEFAULT}.`, {
      type: 'integer',
      minimum: 1,
      maximum: LIST_LIMIT_MAX,
    }),
    ApiOptionalHeader('If-Match', 'Entity tags, or `*` for any: 412 if the key has none of them.'),
    ApiOptionalHeader('If-None-Match', 'Entity tags: 304 if the key still has one of them.'),
    ApiRead(),
    ApiResponse({
      status: 304,
      description: 'The key still has this entity tag.',
      headers: keyHeaders,
    }),
    ApiProblems([...readProblems, 'REVISION_GONE', 'INVALID_KEY', 'KEY_NOT_FOUND', 'CONDITION_FAILED'], {
      KEY_NOT_FOUND: readHeaders,
      CONDITION_FAILED: etag,
    }),
  );
}

function ApiWriteOneKey(problems: readonly ProblemCode[]): MethodDecorator {
  return applyDecorators(
    ApiPath(),
    ApiOptionalHeader('If-Match', 'Entity tags, or `*` for any: the write happens only if the key has one of them.'),
    ApiOptionalHeader(
      'If-None-Match',
      '`*`: the write happens only if the key does not exist. Entity tags: only if it has none of them.',
    ),
    ApiWrite(),
    ApiProblems([...writeProblems, ...problems, 'INVALID_KEY', 'CONDITION_FAILED'], { CONDITION_FAILED: etag }),
  );
}

export function ApiPath(example = 'foo'): MethodDecorator {
  return ApiParam({
    name: 'path',
    description: 'The key: 1 to 1,024 bytes of UTF-8 without NUL, percent-encoded once; slashes need no encoding.',
    schema: { type: 'string', minLength: 1, example },
  });
}

function ApiRevision(effect: string): MethodDecorator {
  return ApiOption(
    'revision',
    `Reads the store as it was at this revision. ${effect} A compacted revision returns 410, and so does one at which a requested key was erased. A future revision is awaited, as with \`min-revision\`.`,
    revisionParameter,
  );
}

function ApiRead(): MethodDecorator {
  return applyDecorators(ApiReadLevel(), ApiRedirect());
}

/** How long written keys stay. */
export function ApiLifetime(): MethodDecorator {
  return applyDecorators(
    ApiOption('ttl', 'Time to live, such as `30s`, `5m`, `12h` or `7d`. Without `ttl` or `lease`, keys never expire.', {
      type: 'string',
      pattern: '^\\d{1,9}(ms|s|m|h|d)$',
    }),
    ApiOption('lease', 'Attaches the keys to this lease. They are deleted when it expires or is revoked.', {
      type: 'string',
      pattern: '^[0-9a-f]{1,14}$',
    }),
  );
}

/** What every write of keys takes. */
export function ApiWrite(): MethodDecorator {
  return applyDecorators(
    ApiIdempotency(),
    ApiOption('lock', 'Applies the write only if this lock is held with `fence`. Otherwise returns 412 `LOCK_LOST`.', {
      type: 'string',
    }),
    ApiOption('fence', 'The fencing token returned when the lock was acquired.', { ...revisionParameter, minimum: 1 }),
    ApiFenceCluster(),
    ApiTimeout(),
    ApiRedirect(),
  );
}
