import { RaftdbError } from '../errors.js';
import { messageOf } from '../message-of.js';
import { NotSentError } from './transport.js';

/** Codes that occur only while connecting: of the system, of `fetch` in Node, and of certificate verification. */
const connectCodes =
  /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|ERR_TLS_CERT_ALTNAME_INVALID)$|^CERT_|^UNABLE_TO_|SELF_SIGNED_CERT/;

/** The error of an attempt that got no usable response. A write may have happened, unless it is certain that nothing was sent. */
export function networkError(
  { origin }: URL,
  thrown: unknown,
  { method, signal }: { readonly method: string; readonly signal: AbortSignal | null },
): RaftdbError {
  const isUnsent = thrown instanceof NotSentError;
  const cause = isUnsent ? thrown.cause : thrown;
  // Node's error for a name with several addresses has no message.
  const reason = messageOf(cause) || codeOf(cause);
  if (isUnsent && thrown.isInvalid) {
    return new RaftdbError(`The request was not sent: ${reason}`, { code: 'INVALID_PARAMETER', status: null, cause });
  }
  // The reason of an abort can be the error of another connection.
  const isRefused = signal?.aborted !== true && connectCodes.test(codeOf(cause));
  const facts = { status: null, mayHaveHappened: method !== 'GET' && !isUnsent && !isRefused, cause };
  return cause instanceof SyntaxError
    ? new RaftdbError(`The response of ${origin} is not from raftdb: ${reason}`, {
        ...facts,
        code: 'UNEXPECTED_ANSWER',
      })
    : new RaftdbError(`${origin} is unreachable: ${reason}`, { ...facts, code: 'UNREACHABLE' });
}

/** `fetch` wraps the error of the network in a TypeError. */
function codeOf(error: unknown): string {
  const { name, code, cause } = (error ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof code === 'string') {
    return code;
  }
  return name === 'TypeError' ? codeOf(cause) : '';
}
