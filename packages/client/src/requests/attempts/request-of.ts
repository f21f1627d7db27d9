import { expiryHeader } from '../../../../../src/shared/protocol/expiry.js';
import { retentionMarginMs } from '../../../../../src/shared/protocol/retries.js';
import type { Signal } from '../../lifetime/signals.js';
import type { HttpRequest, ScopedRequest } from '../../transport/transport.js';
import { rulesOf } from '../kinds.js';
import type { Attempt } from './attempt.js';
import { noToken } from './token-source.js';

type Headers = HttpRequest['headers'];

/** Builds the HTTP request of an attempt. An upload gets no body here, because `Upload` streams it. */
export function requestOf(attempt: Attempt, clientHeaders: Headers, signal: Signal | undefined): ScopedRequest {
  const { call, parser, deadline, endpoint, sentMs, token } = attempt;
  const { method, path, body } = call;
  const { patienceMs, wholeMs } = deadline.limitsAt(sentMs);
  const credentials = token === undefined || token === noToken ? undefined : { authorization: `Bearer ${token}` };
  return {
    method,
    base: endpoint,
    path,
    // Later headers override earlier ones.
    headers: Object.assign(retryHeadersOf(attempt), clientHeaders, call.headers, credentials),
    body: typeof body === 'function' ? null : wholeBodyOf(body),
    signal: signal ?? null,
    patienceMs,
    // A response without a parser is a stream, which may stay open.
    wholeMs: parser === null ? null : wholeMs,
    // After a silent attempt, a renewal must not insist on its reserved connection: only that of the probe is known to work.
    purpose: attempt.silentAttempts === 0 ? rulesOf(call).purpose : undefined,
  };
}

/** The headers that make a write take effect at most once. */
function retryHeadersOf({ call, deadline, expiry }: Attempt): Headers {
  const { idempotencyKey, usesNodeRetention } = call;
  // A read has no expiry.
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
  // The age says how long ago an earlier attempt may have taken effect. A node needs it to refuse a late retry that it may have
  // forgotten, and to know that a batch can no longer be split.
  const { uncertainMs, isUncertain } = deadline;
  const isLate = uncertainMs > retentionMarginMs;
  if (isUncertain && (isLate || rulesOf(call).isOptional === true)) {
    headers['idempotency-age'] = secondsOf(uncertainMs);
  }
  return headers;
}

function secondsOf(ms: number): string {
  return `${Math.ceil(ms / 1000)}s`;
}

/** Wraps bytes in a stream of one chunk, because a custom transport accepts only strings and streams. */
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
