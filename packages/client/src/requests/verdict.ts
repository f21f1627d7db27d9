import { problemStatuses } from '../../../../src/shared/protocol/problems.js';
import type { ProblemCode } from '../../../../src/shared/protocol/problems.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { ErrorCode, ErrorFacts } from '../errors.js';
import type { JsonFormat } from '../json-format.js';
import { messageOf } from '../message-of.js';
import type { NotSentError } from '../transport/transport.js';

/** Why an attempt has no result. */
export type Failure =
  /** A status from 300 on. */
  | {
      readonly kind: 'status';
      readonly status: number;
      readonly retryAfter: string | null;
      readonly text: string;
      /** The client's format, for a stored value in the problem. */
      readonly json: JsonFormat;
    }
  /** A successful response whose body the client's `json.parse` rejected. */
  | { readonly kind: 'body'; readonly text: string; readonly thrown: unknown }
  /** The program's function for the body of an upload threw. */
  | { readonly kind: 'source'; readonly thrown: unknown }
  /** No complete response. With `isAborted` the caller ended the attempt, and its reason says nothing about this connection. */
  | { readonly kind: 'network'; readonly thrown: unknown; readonly isAborted: boolean };

export interface Verdict {
  readonly error: RaftdbError;
  /** Whether the attempt changed the store. */
  readonly happened: 'no' | 'unknown' | 'yes';
  /** `elsewhere`: another node may respond. `later`: the same node will, after a pause. */
  readonly next: 'stop' | 'elsewhere' | 'later';
}

type Description = readonly [message: string, facts: ErrorFacts, ifWrite: Verdict['happened']];

const transientCodes: readonly ErrorCode[] = [
  'STARTING',
  'NO_LEADER',
  'NO_MEMBER',
  'OVERLOADED',
  'SHUTTING_DOWN',
  'NOT_READY',
  'REQUEST_TIMEOUT',
  'TIMEOUT',
  'TOO_MANY_REQUESTS',
  'EXPIRY_REJECTED',
  'OUTCOME_UNKNOWN',
  'INTERNAL',
  'UNREACHABLE',
];

/** Codes that occur only while connecting: of the system, of `fetch` in Node, and of certificate verification. */
const connectCodes = /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$/;
const certificateCodes = /^ERR_TLS_CERT_ALTNAME_INVALID$|^CERT_|^UNABLE_TO_|SELF_SIGNED_CERT/;

/** How OpenSSL reports that the response to its handshake is no TLS record. */
const withoutTls = /wrong.version.number|packet.length.too.long/i;

/** Members of a problem that have their own place in a `RaftdbError`, or say nothing more. */
const describedMembers = ['type', 'title', 'status', 'detail', 'code', 'requestId'];

/**
 * What a failed attempt means. Every error of a request is made here, or by `outcomeOf` from these verdicts.
 *
 * @param request - `canTakeEffect` is false for a read, and for an upload that broke before its end.
 */
export function verdictOf(
  failure: Failure,
  request: { readonly origin: string; readonly canTakeEffect: boolean },
): Verdict {
  const [message, facts, ifWrite] = describe(failure, request.origin);
  const happened = request.canTakeEffect ? ifWrite : 'no';
  const error = new RaftdbError(message, { ...facts, mayHaveHappened: happened !== 'no' });
  const next = limitOf(error) === 'requests' ? 'later' : 'elsewhere';
  // A node names its retention when it refuses a retry as too old.
  const isTooOld = error.code === 'OUTCOME_UNKNOWN' && 'retentionMs' in error.details;
  return { error, happened, next: isTransient(error) && !isTooOld ? next : 'stop' };
}

function describe(failure: Failure, origin: string): Description {
  switch (failure.kind) {
    case 'status':
      return describeStatus(failure);
    case 'body': {
      const { text, thrown: cause } = failure;
      return objectIn(text) === null
        ? [`The response of ${origin} is not from raftdb: ${messageOf(cause)}`, unexpected(null, cause), 'unknown']
        : [
            `The client's json.parse rejected a response: ${messageOf(cause)}. Correct the stored value, or the option json.`,
            { code: 'PARSE_FAILED', status: null, cause },
            'yes',
          ];
    }
    case 'source': {
      const { thrown: cause } = failure;
      return [
        `The data to upload cannot be read: ${messageOf(cause)}`,
        { code: 'INVALID_PARAMETER', status: null, cause },
        'no',
      ];
    }
    case 'network':
      return describeNetwork(failure, origin);
  }
}

function describeStatus({ status, retryAfter, text, json }: Extract<Failure, { kind: 'status' }>): Description {
  const body = objectIn(text) ?? {};
  const { code, detail, requestId } = body;
  if (typeof code !== 'string' || !Object.hasOwn(problemStatuses, code)) {
    // A proxy cannot know what became of a request that it has forwarded. Envoy reports a timeout there as 408.
    const happened = status >= 500 || status === 408 ? 'unknown' : 'no';
    return [`A response with status ${status} is not from raftdb: ${text.slice(0, 200)}`, unexpected(status), happened];
  }
  // The holder of a lock has a stored value. If the format rejects it, the lock is held all the same.
  const parsed = code === 'LOCKED' ? (objectIn(text, json) ?? body) : body;
  const members = Object.fromEntries(Object.entries(parsed).filter(([name]) => !describedMembers.includes(name)));
  const facts = {
    code: code as ProblemCode,
    status,
    requestId: typeof requestId === 'string' ? requestId : null,
    details: retryAfter === null ? members : { ...members, retryAfter: Number(retryAfter) },
  };
  const isUnknown = ['OUTCOME_UNKNOWN', 'INTERNAL'].includes(code) || body.mayHaveHappened === true;
  return [String(detail), facts, isUnknown ? 'unknown' : 'no'];
}

function describeNetwork({ thrown, isAborted }: Extract<Failure, { kind: 'network' }>, origin: string): Description {
  const isUnsent = nameOf(thrown) === 'NotSentError';
  const cause = isUnsent ? (thrown as NotSentError).cause : thrown;
  // Node's error for a name with several addresses has no message.
  const reason = messageOf(cause) || codeOf(cause);
  if (isUnsent && (thrown as NotSentError).isInvalid) {
    return [`The request was not sent: ${reason}`, { code: 'INVALID_PARAMETER', status: null, cause }, 'no'];
  }
  const facts = { code: 'UNREACHABLE', status: null, cause } as const;
  if (!isAborted && certificateCodes.test(codeOf(cause))) {
    return [`The certificate of ${origin} is not trusted: ${reason}`, facts, 'no'];
  }
  if (!isAborted && withoutTls.test(`${codeOf(cause)} ${reason}`)) {
    return [withoutTlsText(origin), facts, 'no'];
  }
  const isRefused = isUnsent || (!isAborted && connectCodes.test(codeOf(cause)));
  return [`${origin} is unreachable: ${reason}${dnsNote(thrown)}`, facts, isRefused ? 'no' : 'unknown'];
}

/** It names the port, because an address with a scheme has another default one. */
function withoutTlsText(origin: string): string {
  const { hostname, port } = new URL(origin);
  return `${origin} serves plain HTTP, not TLS. Enable TLS at the node, or write http://${hostname}:${port || 443} to send everything in clear text.`;
}

/** The message of `fetch` names no cause. */
function dnsNote(thrown: unknown): string {
  const code = codeOf(thrown);
  const { dnsProblem } = (thrown ?? {}) as Partial<NotSentError>;
  const note = dnsProblem ?? (/^(?:ENOTFOUND|EAI_)/.test(code) ? `the DNS lookup failed with ${code}` : null);
  return note === null ? '' : `; ${note}`;
}

function unexpected(status: number | null, cause?: unknown): ErrorFacts {
  return { code: 'UNEXPECTED_ANSWER', status, cause };
}

/** Null if the text is not a JSON object. */
export function objectIn(
  text: string,
  parser: Pick<JsonFormat, 'parse'> = JSON,
): Readonly<Record<string, unknown>> | null {
  try {
    const body: unknown = parser.parse(text);
    return typeof body === 'object' ? (body as Readonly<Record<string, unknown>> | null) : null;
  } catch {
    return null;
  }
}

/** `fetch` wraps the error of the network in a TypeError. */
function codeOf(error: unknown): string {
  const { name, code, cause } = (error ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof code === 'string') {
    return code;
  }
  return name === 'TypeError' ? codeOf(cause) : '';
}

/** A transport from another bundle, such as that of the test server, has error classes of its own. */
function nameOf(thrown: unknown): unknown {
  return (thrown as Partial<Error> | null | undefined)?.name;
}

/** Whether another node, or the same one a moment later, may respond. Some proxies report a missing backend as 404. */
export function isTransient(error: unknown): error is RaftdbError {
  if (hasCode(error, 'UNEXPECTED_ANSWER')) {
    return !isWrongSite(error) || error.status === 404;
  }
  return hasCode(error, ...transientCodes);
}

/** Whether something other than raftdb refused the request. Unless a node has responded there before, the address is probably wrong. */
export function isWrongSite(error: unknown): boolean {
  const status = hasCode(error, 'UNEXPECTED_ANSWER') ? (error.status ?? 0) : 0;
  return status >= 400 && status < 500 && status !== 408 && status !== 429;
}

/** Whether background work should wait and try again. That excludes raftdb's own refusals and the errors of the program. */
export function isInterruption(error: unknown): error is RaftdbError {
  return !isLocalShutdown(error) && (isTransient(error) || hasCode(error, 'UNEXPECTED_ANSWER'));
}

/** Whether the client was closed or its application is shutting down. Unlike the shutdown of a node, that is final. */
export function isLocalShutdown(error: unknown): boolean {
  return hasCode(error, 'SHUTTING_DOWN') && error.status === null;
}

/** Whether a node sent the error, rather than the network, a proxy or the client. */
export function isFromNode({ status, code }: RaftdbError): boolean {
  return status !== null && code !== 'UNEXPECTED_ANSWER';
}

/** Whether the last two attempts of a request got no response from a node. One such failure is usual when a node restarts. */
export function isObstructed(failures: readonly RaftdbError[]): boolean {
  return failures.slice(-2).filter((error) => hasCode(error, 'UNREACHABLE', 'UNEXPECTED_ANSWER')).length === 2;
}

/** Whether a node cannot serve any request for the moment, such as during an election. */
export function isNodeUnavailable(error: RaftdbError): boolean {
  return isFromNode(error) && isTransient(error) && limitOf(error) === null;
}

/** A node that is overloaded, redirects, limits this client or rejects an expiry keeps the connection, and serves other calls. */
export function isUnavailable({ error, next }: Verdict): boolean {
  return next === 'elsewhere' && error.code !== 'OVERLOADED' && (error.status ?? 500) >= 500;
}

/** Whether the store refuses to grow, because of its quota or its disk. That lasts until somebody frees space. */
export function isStoreFull(error: unknown): boolean {
  return error instanceof RaftdbError && error.status === 507;
}

/** Whether the client has rejected the certificate of a node. */
export function isUntrusted(error: unknown): boolean {
  return hasCode(error, 'UNREACHABLE') && certificateCodes.test(codeOf(error.cause));
}

/** Whether a response took too long. */
export function isTimeout({ cause }: RaftdbError): boolean {
  return nameOf(cause) === 'TimeoutError';
}

/** The per-client limit that refused a request, such as `requests`; null for other errors, also the 429 after wrong tokens. */
export function limitOf(error: unknown): string | null {
  return hasCode(error, 'TOO_MANY_REQUESTS') && typeof error.details.limit === 'string' ? error.details.limit : null;
}
