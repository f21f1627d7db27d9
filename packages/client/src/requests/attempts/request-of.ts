import { expiryHeader } from '../../../../../src/api/expiry.js';
import { retentionMarginMs } from '../../../../../src/api/retries.js';
import type { Signal } from '../../lifetime/signals.js';
import type { HttpRequest, ScopedRequest } from '../../transport/transport.js';
import { rulesOf } from '../kinds.js';
import type { Attempt } from './attempt.js';

type Headers = HttpRequest['headers'];

/** An attempt as a transport takes it. `Upload` supplies the body of an upload. */
export function requestOf(attempt: Attempt, clientHeaders: Headers, signal: Signal | undefined): ScopedRequest {
  const { call, parser, deadline, endpoint, sentMs, token } = attempt;
  const { method, path, body } = call;
  const { patienceMs, wholeMs } = deadline.limitsAt(sentMs);
  const credentials = token === undefined ? undefined : { authorization: `Bearer ${token}` };
  return {
    method,
    base: endpoint,
    path,
    headers: Object.assign(retryHeadersOf(attempt), clientHeaders, call.headers, credentials),
    body: typeof body === 'function' ? null : wholeBodyOf(body),
    signal: signal ?? null,
    patienceMs,
    wholeMs: parser === null ? null : wholeMs,
    // After a silence, the connection of the successful probe is the one that is known to work.
    purpose: attempt.silentAttempts === 0 ? rulesOf(call).purpose : undefined,
  };
}

/** The headers that make a write take effect at most once. */
function retryHeadersOf({ call, deadline, expiry }: Attempt): Headers {
  const { idempotencyKey, usesNodeRetention } = call;
  if (expiry === undefined) {
    return {};
  }
  if (idempotencyKey === undefined) {
    return { [expiryHeader]: expiry };
  }
  const headers: Record<string, string> = { 'idempotency-key': idempotencyKey, [expiryHeader]: expiry };
  if (usesNodeRetention !== true) {
    headers['idempotency-retention'] = secondsOf(deadline.retentionMs);
  }
  // A node with a shorter retention than the default refuses a retry that it may not recognize. The age also tells it that a batch
  // cannot be split any more.
  const { uncertainMs, isUncertain } = deadline;
  if (isUncertain && (uncertainMs > retentionMarginMs || rulesOf(call).isOptional === true)) {
    headers['idempotency-age'] = secondsOf(uncertainMs);
  }
  return headers;
}

function secondsOf(ms: number): string {
  return `${Math.ceil(ms / 1000)}s`;
}

/** Bytes travel as an iterable, which every transport takes. */
function wholeBodyOf(body: string | Uint8Array | undefined): HttpRequest['body'] {
  if (typeof body !== 'object') {
    return body ?? null;
  }
  return {
    whole: body,
    async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void> {
      yield await Promise.resolve(body);
    },
  };
}
