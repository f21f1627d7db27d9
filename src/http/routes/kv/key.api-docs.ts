import { applyDecorators } from '@nestjs/common';
import { ApiBody, ApiOperation, ApiParam, ApiProduces, ApiQuery, ApiResponse } from '@nestjs/swagger';
import {
  ApiOption,
  ApiIdempotency,
  ApiOptionalHeader,
  ApiProblems,
  ApiReadLevel,
  ApiRedirect,
  ApiTimeout,
  bodyProblems,
  headersOf,
  jsonSchema,
  requestIdHeader,
  waitingProblems,
} from '../../index.js';
import type { ProblemCode } from '../../index.js';
import {
  countSchema,
  deletedSchema,
  historySchema,
  oneMetaKeySchema,
  plainKeySchema,
  rangeSchema,
  writeKeysSchema,
  writtenSchema,
} from './key.dto.js';
import { LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from '../shared/read-options.js';

const readProblems: readonly ProblemCode[] = [...waitingProblems, 'INVALID_LEVEL', 'TIMEOUT'];
const pastProblems: readonly ProblemCode[] = ['REVISION_GONE', 'UPGRADE_PENDING'];
/** Errors of every write of keys. */
export const writeProblems: readonly ProblemCode[] = [
  ...waitingProblems,
  'CROSS_SITE',
  'IDEMPOTENCY_KEY_REUSED',
  'OUTCOME_UNKNOWN',
  'STORAGE_FULL',
  'LOCK_LOST',
];
/** Errors of every body with values. */
export const valueProblems: readonly ProblemCode[] = ['VALUE_TOO_LARGE', ...bodyProblems];

/** Errors of writes that name a lease. */
const lifetimeProblems: readonly ProblemCode[] = ['LEASE_NOT_FOUND', 'UPGRADE_PENDING'];

const etag = headersOf({ ETag: 'The `modRevision` of the key in quotes.' });
const readHeaders = {
  ...requestIdHeader,
  ...headersOf({
    'Raftdb-Consistency': 'The level of the read.',
    'Raftdb-Revision': 'Revision that was read: that of the store, or the earlier one that was asked for.',
    'Raftdb-Served-By': 'Id of the node that answers.',
    'Raftdb-Last-Contact-Ms':
      'With level=stale: milliseconds since the last contact with the leader, 0 on the leader; absent if there was none.',
    'Raftdb-Known-Leader': 'With level=stale: id of the leader; absent if none is known.',
  }),
};
const tagged = { ...requestIdHeader, ...etag };

/** `POST /key`. */
export function ApiWriteKeys(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Write keys', description: 'All keys are written in one atomic step and one revision.' }),
    ApiBody({ required: true, schema: jsonSchema(writeKeysSchema, 'input') }),
    ApiResponse({ status: 200, description: 'Written.', headers: requestIdHeader, standardSchema: writtenSchema }),
    ApiLifetime(),
    ApiWrite(),
    ApiProblems([...writeProblems, ...valueProblems, ...lifetimeProblems, 'INVALID_KEY', 'EMPTY_WRITE']),
  );
}

/** `GET /key`. */
export function ApiListKeys(): MethodDecorator {
  return applyDecorators(
    ApiOperation({
      summary: 'List keys',
      description:
        'A page of the keys that begin with a prefix, in byte order. It has fewer keys if the answer would exceed about 8 MiB; `next` is set then.',
    }),
    ApiOption('prefix', 'Default: all keys.', { type: 'string' }),
    ApiOption('limit', 'Largest number of keys in the page.', {
      type: 'integer',
      minimum: 1,
      maximum: LIST_LIMIT_MAX,
      default: LIST_LIMIT_DEFAULT,
    }),
    ApiOption('after', 'Only keys after this one.', { type: 'string' }),
    ApiOption('keysOnly', 'Leaves the values out.'),
    ApiOption('countOnly', 'Answers the number of keys with the prefix; not with limit, after or keysOnly.'),
    ApiRevision('Give the `revision` of the first page with all later ones: they are of one moment then.'),
    ApiRead(),
    ApiResponse({
      status: 200,
      description: 'The page, or the number of keys.',
      headers: readHeaders,
      schema: { anyOf: [jsonSchema(rangeSchema, 'output'), jsonSchema(countSchema, 'output')] },
    }),
    ApiProblems([...readProblems, ...pastProblems, 'INVALID_KEY']),
  );
}

/** `DELETE /key`. */
export function ApiDeletePrefix(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Delete keys', description: 'Deletes all keys that begin with a prefix, in one step.' }),
    ApiQuery({ name: 'prefix', required: true, description: 'Not empty.', schema: { type: 'string', minLength: 1 } }),
    ApiResponse({ status: 200, description: 'Done.', headers: requestIdHeader, standardSchema: deletedSchema }),
    ApiWrite(),
    ApiProblems([...writeProblems, 'INVALID_KEY']),
  );
}

/** `GET /key/{path}`. */
export function ApiReadKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Read a key', description: 'The value is returned as the text that was written.' }),
    ApiProduces('application/json', 'text/plain'),
    ApiReadOneKey(),
  );
}

/** `HEAD /key/{path}`. */
export function ApiHeadKey(): MethodDecorator {
  return applyDecorators(ApiOperation({ summary: 'Read the headers of a key' }), ApiReadOneKey());
}

/** `PUT /key/{path}`. */
export function ApiPutKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Write a key', description: 'The body is the JSON value itself.' }),
    ApiBody({ required: true, schema: { description: 'Any JSON value.', example: 'bar' } }),
    ApiResponse({ status: 200, description: 'Written.', headers: tagged, standardSchema: writtenSchema }),
    ApiLifetime(),
    ApiWriteOneKey([...valueProblems, ...lifetimeProblems]),
  );
}

/** `DELETE /key/{path}`. */
export function ApiDeleteKey(): MethodDecorator {
  return applyDecorators(
    ApiOperation({ summary: 'Delete a key', description: 'A key that does not exist is no error: `deleted` is 0.' }),
    ApiResponse({ status: 200, description: 'Done.', headers: requestIdHeader, standardSchema: deletedSchema }),
    ApiWriteOneKey([]),
  );
}

function ApiReadOneKey(): MethodDecorator {
  return applyDecorators(
    ApiPath(),
    ApiOption('meta', 'Answers key, value and revisions; not with raw.'),
    ApiOption('raw', 'Answers the value alone: a string as text/plain, anything else as JSON.'),
    ApiRevision('Answers the value that the key had then.'),
    ApiOption(
      'history',
      'Answers the changes of the key that are still known, newest first; not with meta, raw or revision.',
    ),
    ApiOption('before', 'With history: only changes before this revision. Give `next` for the next page.', {
      type: 'integer',
      minimum: 0,
    }),
    ApiOption('limit', `With history: largest number of changes. Default: ${LIST_LIMIT_DEFAULT}.`, {
      type: 'integer',
      minimum: 1,
      maximum: LIST_LIMIT_MAX,
    }),
    ApiOptionalHeader('If-Match', 'Entity tags, or `*` for any: 412 if the key has none of them.'),
    ApiOptionalHeader('If-None-Match', 'Entity tags: 304 if the key still has one of them.'),
    ApiRead(),
    ApiResponse({
      status: 200,
      description: 'The key.',
      headers: { ...readHeaders, ...etag },
      schema: {
        anyOf: [
          jsonSchema(plainKeySchema, 'output'),
          jsonSchema(oneMetaKeySchema, 'output'),
          jsonSchema(historySchema, 'output'),
        ],
      },
    }),
    ApiResponse({
      status: 304,
      description: 'The key still has this entity tag.',
      headers: { ...readHeaders, ...etag },
    }),
    ApiProblems([...readProblems, ...pastProblems, 'INVALID_KEY', 'KEY_NOT_FOUND', 'CONDITION_FAILED'], {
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

function ApiPath(): MethodDecorator {
  return ApiParam({
    name: 'path',
    description: 'The key: 1 to 1,024 bytes of UTF-8 without NUL, percent-encoded once; slashes need no encoding.',
    schema: { type: 'string', minLength: 1 },
    example: 'foo',
  });
}

function ApiRevision(effect: string): MethodDecorator {
  return ApiOption(
    'revision',
    `Reads the store as it was at this revision. ${effect} 410 if it is older than the history; if it is newer than the store, the request waits as with min-revision.`,
    { type: 'integer', minimum: 0 },
  );
}

function ApiRead(): MethodDecorator {
  return applyDecorators(ApiReadLevel(), ApiRedirect());
}

/** How long written keys stay. */
function ApiLifetime(): MethodDecorator {
  return applyDecorators(
    ApiOption(
      'ttl',
      'The keys go this long after the write: `30s`, `5m`, `12h`, `7d`. Without it they stay for good.',
      {
        type: 'string',
        pattern: '^\\d{1,9}(ms|s|m|h|d)$',
      },
    ),
    ApiOption('lease', 'The keys go when this lease ends.', { type: 'string', pattern: '^[0-9a-f]{1,14}$' }),
  );
}

/** What every write of keys takes. */
export function ApiWrite(): MethodDecorator {
  return applyDecorators(
    ApiIdempotency('the same request with the same key gets the first answer again, at any node.'),
    ApiOption('lock', 'The write counts only while this lock is held with `fence`; else 412 `LOCK_LOST`.', {
      type: 'string',
    }),
    ApiOption('fence', 'The fence that came with the lock.', { type: 'integer', minimum: 1 }),
    ApiTimeout(),
    ApiRedirect(),
  );
}
