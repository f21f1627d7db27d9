import { STATUS_CODES } from 'node:http';
import { PROBLEM_CONTENT_TYPE, problemJson, problemKinds } from '../../shared/protocol/problem-kinds.js';
import type { ProblemCode } from '../../shared/protocol/problems.js';
import type { Problem } from '../../services/context/problem.js';
import { HttpResponse } from './http-response.js';
import { HttpProblem } from './problem.js';

/** What clients are told about consensus errors. The errors' own messages are for the node's log. */
export const consensusDetails = {
  STARTING:
    'The node is opening its storage, loading its data or waiting to join a cluster; nothing was changed. Retry, or use another node.',
  NO_LEADER:
    'No leader was found in time; nothing was changed. Retry after the election or network partition ends. Reads with level=stale still work.',
  NO_MEMBER:
    'The cluster has removed or replaced this node; nothing was changed. Use another node. Reads with level=stale return its last state.',
  OVERLOADED: 'Too many requests are pending; nothing was changed. Retry after the time in Retry-After.',
  SHUTTING_DOWN: 'The node is shutting down; nothing was changed. Retry on another node.',
  OUTCOME_UNKNOWN:
    'The change was proposed and may or may not be applied, now or later. Retry with the same Idempotency-Key; without one, read back first.',
  TIMEOUT: 'The node did not reach the requested state in time. Retry, or use a longer timeout.',
  CONFLICT:
    'The id belongs to another instance, or an address to another member; nothing was changed. Choose an unused id and address, or send "replace": true if the old instance is permanently lost.',
  CHANGE_IN_PROGRESS: 'Only one membership change can run at a time; nothing was changed. Retry.',
  STORAGE_FULL: 'Not enough free disk space; nothing was changed. Delete keys or expand the volume. Reads still work.',
} as const satisfies Readonly<Partial<Record<ProblemCode, string>>>;

/** It omits the cause, which can name hosts and paths and is for admins only. */
export const awaitingStorageDetail =
  "The node's storage (Postgres or its disk) is unavailable; nothing was changed. Retry, or use another node. GET /status shows the cause.";

/** The body of the response that reports `problem`. */
export function problemBody(problem: Problem, requestId: string): string {
  const { status, title } = problemKinds[problem.code];
  const { code, detail, members, jsonMembers } = problem;
  return problemJson({ status, title, code, detail, requestId, ...members }, jsonMembers);
}

export function problemResponse(problem: Problem, requestId: string): HttpResponse {
  const { status, retryAfter } = problemKinds[problem.code];
  const headers = ['content-type', PROBLEM_CONTENT_TYPE, ...(problem instanceof HttpProblem ? problem.headers : [])];
  if (problem.code === 'UNAUTHENTICATED') {
    headers.push('www-authenticate', 'Bearer');
  }
  if ('nodeTime' in problem.members) {
    // A load balancer picks a node for each connection, and another node may have the right time.
    headers.push('connection', 'close');
  }
  const seconds = problem.retryAfterSeconds ?? retryAfter?.[Math.floor(Math.random() * retryAfter.length)];
  if (seconds !== undefined) {
    headers.push('retry-after', String(seconds));
  }
  return new HttpResponse(status, headers, problemBody(problem, requestId));
}

/**
 * The response to an `HttpException` from a guard or an interceptor. Its code is from the table, or derived from the
 * reason phrase.
 */
export function statusResponse(status: number, detail: string, requestId: string): HttpResponse {
  const name = STATUS_CODES[status] ?? `Status ${status}`;
  const code = codesOfStatus[status] ?? name.toUpperCase().replace(/[^A-Z0-9]+/g, '_');
  const title = codesOfStatus[status] === undefined ? name : problemKinds[codesOfStatus[status]].title;
  return new HttpResponse(
    status,
    ['content-type', PROBLEM_CONTENT_TYPE],
    problemJson({ status, title, code, detail, requestId }),
  );
}

/** Codes for errors of which only the status is known. */
const codesOfStatus: Readonly<Partial<Record<number, ProblemCode>>> = {
  400: 'BAD_REQUEST',
  401: 'UNAUTHENTICATED',
  403: 'FORBIDDEN',
  404: 'NOT_FOUND',
  408: 'REQUEST_TIMEOUT',
  409: 'CONFLICT',
  413: 'BODY_TOO_LARGE',
  415: 'UNSUPPORTED_MEDIA_TYPE',
  429: 'TOO_MANY_REQUESTS',
  500: 'INTERNAL',
};
