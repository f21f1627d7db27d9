import { problemStatuses } from '../../api/problems.js';
import type { ProblemCode } from '../../api/problems.js';
import { Problem } from '../../services/call/problem.js';
import type { HeaderList } from './answer.js';

interface ProblemKind {
  readonly status: number;
  readonly title: string;
  /** Seconds for `Retry-After`. One is drawn for each answer, so that refused clients do not all retry at once. */
  readonly retryAfter?: readonly number[];
}

/** What is said of each error. A `ConsensusError` has the same code here. */
const kinds: Readonly<Record<ProblemCode, Omit<ProblemKind, 'status'>>> = {
  BAD_REQUEST: { title: 'The request is malformed' },
  INVALID_JSON: { title: 'The body is not the JSON that is asked for' },
  INVALID_KEY: { title: 'The key cannot be used' },
  INVALID_LEVEL: { title: 'The level is not known' },
  INVALID_PARAMETER: { title: 'A parameter, header or field is wrong' },
  EMPTY_WRITE: { title: 'There is nothing to write' },
  INVALID_BACKUP: { title: 'The body is not a valid backup' },
  UNAUTHENTICATED: { title: 'The request does not say who asks' },
  CROSS_SITE: { title: 'Writes from other sites are refused' },
  FORBIDDEN: { title: 'The request is not allowed' },
  KEY_NOT_FOUND: { title: 'There is no such key' },
  LEASE_NOT_FOUND: { title: 'There is no such lease' },
  NOT_LOCKED: { title: 'Nobody holds the lock' },
  NOT_FOUND: { title: 'Not found' },
  METHOD_NOT_ALLOWED: { title: 'The path does not take this method' },
  REQUEST_TIMEOUT: { title: 'The request took too long to arrive' },
  CONFLICT: { title: 'The change contradicts the members' },
  LOCKED: { title: 'Somebody else holds the lock' },
  NO_ROOT_TOKEN: { title: 'The cluster has no root token' },
  CHANGE_IN_PROGRESS: { title: 'Another change of the members is in progress', retryAfter: [1] },
  NOT_WANTED: { title: 'The members file has no place for a member of this name', retryAfter: [5] },
  RESTORE_SUPERSEDED: { title: 'The restore is no longer in progress' },
  REVISION_GONE: { title: 'The revision is older than the history' },
  CONDITION_FAILED: { title: 'The condition does not hold' },
  LOCK_LOST: { title: 'The lock is not held with this fence' },
  VALUE_TOO_LARGE: { title: 'A value is too large' },
  RESULT_TOO_LARGE: { title: 'The transaction reads too much' },
  BODY_TOO_LARGE: { title: 'The body is too large' },
  UNSUPPORTED_MEDIA_TYPE: { title: 'The body is in an encoding that is not read' },
  EXPECTATION_FAILED: { title: 'The expectation cannot be met' },
  MISDIRECTED: { title: 'The host name is not known here' },
  IDEMPOTENCY_KEY_REUSED: { title: 'The Idempotency-Key belongs to another request' },
  TOO_MANY_REQUESTS: { title: 'Too many requests' },
  HEADERS_TOO_LARGE: { title: 'The headers are too large' },
  INTERNAL: { title: 'The node failed' },
  STARTING: { title: 'The node is starting', retryAfter: [1] },
  NO_LEADER: { title: 'There is no leader', retryAfter: [1] },
  NO_MEMBER: { title: 'The node is no member of the cluster any more' },
  OVERLOADED: { title: 'The node is overloaded', retryAfter: [1, 2, 3] },
  SHUTTING_DOWN: { title: 'The node is stopping', retryAfter: [1] },
  UPGRADE_PENDING: { title: 'A member runs a program that is too old', retryAfter: [60] },
  NOT_READY: { title: 'The node is not ready' },
  OUTCOME_UNKNOWN: { title: 'The outcome of the write is not known' },
  TIMEOUT: { title: 'The state was not reached in time' },
  STORAGE_FULL: { title: 'The storage is full' },
};

/** Status, title and time to retry of each error. */
export const problemKinds = Object.fromEntries(
  Object.entries(kinds).map(([code, kind]) => [code, { status: problemStatuses[code as ProblemCode], ...kind }]),
) as Readonly<Record<ProblemCode, ProblemKind>>;

/** A problem whose response has headers of its own. */
export class HttpProblem extends Problem {
  constructor(
    code: ProblemCode,
    detail: string,
    readonly headers: HeaderList,
  ) {
    super(code, detail);
  }
}
