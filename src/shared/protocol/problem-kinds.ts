import type { ProblemBody } from './answers.js';
import { problemStatuses } from './problems.js';
import type { ProblemCode } from './problems.js';

export const PROBLEM_CONTENT_TYPE = 'application/problem+json; charset=utf-8';

interface ProblemKind {
  readonly status: number;
  readonly title: string;
  /**
   * Seconds for `Retry-After`. One is drawn at random for each response, so that refused clients do not all retry at
   * once.
   */
  readonly retryAfter?: readonly number[];
}

/** A `ConsensusError` has the same code here. */
const kinds: Readonly<Record<ProblemCode, Omit<ProblemKind, 'status'>>> = {
  BAD_REQUEST: { title: 'Malformed request' },
  INVALID_JSON: { title: 'Invalid JSON body' },
  INVALID_KEY: { title: 'Invalid key' },
  INVALID_LEVEL: { title: 'Invalid read consistency level' },
  INVALID_PARAMETER: { title: 'Invalid parameter, header or field' },
  EMPTY_WRITE: { title: 'Nothing to write' },
  INVALID_BACKUP: { title: 'Invalid backup' },
  INVALID_SCHEMA: { title: 'Invalid schema' },
  UNAUTHENTICATED: { title: 'Authentication required' },
  CROSS_SITE: { title: 'Cross-site write rejected' },
  FORBIDDEN: { title: 'Permission denied' },
  KEY_NOT_FOUND: { title: 'Key not found' },
  LEASE_NOT_FOUND: { title: 'Lease not found' },
  NOT_LOCKED: { title: 'Lock not held' },
  NOT_FOUND: { title: 'Not found' },
  METHOD_NOT_ALLOWED: { title: 'Method not allowed' },
  REQUEST_TIMEOUT: { title: 'Request timeout' },
  CONFLICT: { title: 'Conflict with the state of the cluster' },
  LOCKED: { title: 'Lock held by another client' },
  NO_ROOT_TOKEN: { title: 'No root token configured' },
  CHANGE_IN_PROGRESS: { title: 'Membership change in progress', retryAfter: [1] },
  NOT_WANTED: { title: 'Node outside the configured cluster size', retryAfter: [5] },
  RESTORE_SUPERSEDED: { title: 'Restore superseded' },
  RESTORE_IN_PROGRESS: { title: 'Restore in progress' },
  EXPIRY_REJECTED: { title: 'Request expiry rejected' },
  OUT_OF_RANGE: { title: 'Sum out of range' },
  NOT_AN_INTEGER: { title: 'Value is not an integer' },
  REVISION_GONE: { title: 'Revision compacted' },
  CONDITION_FAILED: { title: 'Precondition failed' },
  LOCK_LOST: { title: 'Lock lost' },
  VALUE_TOO_LARGE: { title: 'Value too large' },
  RESULT_TOO_LARGE: { title: 'Result too large' },
  BODY_TOO_LARGE: { title: 'Request body too large' },
  UNSUPPORTED_MEDIA_TYPE: { title: 'Unsupported body encoding' },
  EXPECTATION_FAILED: { title: 'Expectation failed' },
  MISDIRECTED: { title: 'Host name not allowed' },
  IDEMPOTENCY_KEY_REUSED: { title: 'Idempotency-Key reused for a different request' },
  SCHEMA_VIOLATION: { title: 'Value breaks a schema' },
  TOO_MANY_REQUESTS: { title: 'Too many requests', retryAfter: [1] },
  HEADERS_TOO_LARGE: { title: 'Request headers too large' },
  INTERNAL: { title: 'Internal server error' },
  STARTING: { title: 'The node is starting', retryAfter: [1] },
  NO_LEADER: { title: 'No leader', retryAfter: [1] },
  NO_MEMBER: { title: 'The node is no longer a cluster member' },
  OVERLOADED: { title: 'The node is overloaded', retryAfter: [1, 2, 3] },
  SHUTTING_DOWN: { title: 'The node is shutting down', retryAfter: [1] },
  UPGRADE_PENDING: { title: 'Cluster upgrade pending', retryAfter: [60] },
  NOT_READY: { title: 'The node is not ready' },
  OUTCOME_UNKNOWN: { title: 'Write outcome unknown' },
  TIMEOUT: { title: 'Timed out waiting for the requested state' },
  STORAGE_FULL: { title: 'Storage full' },
};

/** The status, title and `Retry-After` of each error code. */
export const problemKinds = Object.fromEntries(
  Object.entries(kinds).map(([code, kind]) => [code, { status: problemStatuses[code as ProblemCode], ...kind }]),
) as Readonly<Record<ProblemCode, ProblemKind>>;

/** The body of an error response. @param jsonMembers - Further members, each as JSON text. */
export function problemJson(
  { title, status, detail, code, requestId, ...members }: ProblemBody,
  jsonMembers: Readonly<Record<string, string>> = {},
): string {
  const type = `urn:raftdb:problem:${code.toLowerCase().replaceAll('_', '-')}`;
  const verbatim = Object.entries(jsonMembers).map(([name, json]) => `,${JSON.stringify(name)}:${json}`);
  return `${JSON.stringify({ type, title, status, detail, code, requestId, ...members }).slice(0, -1)}${verbatim.join('')}}\n`;
}
