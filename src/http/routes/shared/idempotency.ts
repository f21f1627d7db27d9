import { createHash } from 'node:crypto';
import { retentionMarginMs } from '../../../shared/protocol/retries.js';
import { Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { durationMs } from '../../../shared/lib/duration.js';
import { isIdempotencyKey } from '../../../state-machine/index.js';
import type { Idempotency } from '../../../state-machine/index.js';

const durationHeaders = {
  'Idempotency-Retention': 'idempotency-retention',
  'Idempotency-Age': 'idempotency-age',
} as const;

/** The parts of a request that identify it. Fingerprints are replicated, so every version must hash the same bytes. */
type Fingerprinted = Pick<ApiRequest, 'method' | 'query' | 'headers' | 'body'>;

/** A body that is stored as it is. */
export interface RawBody {
  /** A byte order mark is part of them. */
  readonly bytes: Uint8Array;
  /** Whether the client declared them as binary. */
  readonly isBinary: boolean;
}

interface Write {
  /** What is written, decoded: the same for every spelling of its path. */
  readonly resource: string;
  readonly condition?: object | null;
  /** Stands for the body of the request. */
  readonly raw?: RawBody;
  /** How long the response is remembered, unless the client asks for less. */
  readonly retentionMs: number;
}

/**
 * Identifies retries of this write; null if the client sent no Idempotency-Key.
 *
 * @throws Problem INVALID_PARAMETER; OUTCOME_UNKNOWN for a retry whose earlier attempt may be forgotten.
 */
export function idempotencyOf(
  request: Fingerprinted & Pick<ApiRequest, 'elapsedMs'>,
  write: Write,
): Idempotency | null {
  const key = request.headers['idempotency-key'];
  if (key === undefined) {
    return null;
  }
  if (typeof key !== 'string' || !isIdempotencyKey(key)) {
    throw new Problem('INVALID_PARAMETER', 'Idempotency-Key is 1 to 255 visible ASCII characters.');
  }
  const ageMs = durationIn(request, 'Idempotency-Age');
  // A retry also ages, by whole seconds, while its body arrives or waits for a buffer.
  if (ageMs !== null && ageMs + Math.floor(request.elapsedMs / 1000) * 1000 > write.retentionMs - retentionMarginMs) {
    throw new Problem(
      'OUTCOME_UNKNOWN',
      'This retry was refused, because the result of its first attempt may have expired (--idempotency-retention-ms). Read back before you write again.',
      { members: { retentionMs: write.retentionMs } },
    );
  }
  // A program that sends a key with every write would otherwise fill the memory for results in minutes.
  const retentionMs = Math.min(write.retentionMs, durationIn(request, 'Idempotency-Retention') ?? Infinity);
  return { key, fingerprint: fingerprint(request, write), retentionMs };
}

/** @throws Problem INVALID_PARAMETER. */
function durationIn({ headers }: Fingerprinted, name: keyof typeof durationHeaders): number | null {
  const text = headers[durationHeaders[name]];
  const ms = typeof text === 'string' ? durationMs(text.trim()) : null;
  if (text !== undefined && (ms === null || (ms === 0 && name === 'Idempotency-Retention'))) {
    throw new Problem('INVALID_PARAMETER', `${name} must be a duration with a unit, such as 30s.`);
  }
  return ms;
}

/** The same on every node and for every host name. JSON has no bare newline, so the body cannot imitate the first line. */
function fingerprint(request: Fingerprinted, { resource, condition = null, raw }: Write): string {
  const head = JSON.stringify([request.method, resource, request.query.canonical(), condition]);
  const line = raw?.isBinary === true ? `${head} binary\n` : `${head}\n`;
  return createHash('sha256')
    .update(line)
    .update(raw?.bytes ?? request.body)
    .digest('base64url');
}
