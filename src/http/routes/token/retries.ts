import { digestOf } from '../../../services/auth/credentials.js';
import { TokenRetries } from '../../../services/token/token-retries.js';
import { credentialsOf } from '../../index.js';
import type { ApiRequest } from '../../index.js';
import { idempotencyOf } from '../shared/idempotency.js';

/**
 * Null if the request has no Idempotency-Key. Any key is accepted, and different requests may share one.
 *
 * @throws Problem INVALID_PARAMETER.
 */
export function retriesOf(request: ApiRequest, resource: string, retentionMs: number): TokenRetries | null {
  const key = String(request.headers['idempotency-key'] ?? '');
  const headers = { ...request.headers, 'idempotency-key': key === '' ? undefined : digestOf(key) };
  const { method, query, body, elapsedMs } = request;
  const idempotency = idempotencyOf({ method, query, body, elapsedMs, headers }, { resource, retentionMs });
  const caller = credentialsOf(request);
  if (idempotency === null || caller === null) {
    return null;
  }
  const attempt = `${idempotency.fingerprint} ${key}`;
  // A retry may come with the next JWT.
  const secret =
    request.client?.jwt === undefined ? caller.secret : `${request.client.digest} ${request.client.tokenName}`;
  return new TokenRetries({ ...idempotency, key: digestOf(attempt) }, `${attempt} ${secret}`);
}
