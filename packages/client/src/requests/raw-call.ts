import { kindAt } from './call.js';
import type { Call, CallOptions, Method } from './call.js';
import type { Kind } from './kinds.js';
import type { Requester } from './requester.js';
import { findRoute, needsIdempotencyKey } from './routes.js';

export interface RetryOptions extends CallOptions {
  /**
   * Makes repeated calls take effect once, also from other processes, if all reach the cluster within its
   * `--idempotency-retention-ms`.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The call of `RaftdbClient.request`, with the retries that are safe for its route. */
export function rawCall(
  requester: Requester,
  { method, path, body }: { readonly method: Method; readonly path: string; readonly body: string | undefined },
  { idempotencyKey, signal, timeoutMs }: RetryOptions,
): Call {
  const kind = kindOf(method, path, idempotencyKey !== undefined);
  const key = idempotencyKey ?? (needsIdempotencyKey(kind) ? requester.newIdempotencyKey() : undefined);
  return {
    kind: /[?&]wait=/.test(path) ? 'longPoll' : kindAt(path, kind),
    method,
    path,
    body,
    signal,
    timeoutMs,
    idempotencyKey: key,
    usesNodeRetention: idempotencyKey !== undefined,
  };
}

function kindOf(method: Method, path: string, hasKey: boolean): Kind {
  const kind = findRoute(method, path)?.kind ?? (method === 'GET' ? 'read' : 'command');
  return kind === 'command' && hasKey ? 'write' : kind;
}
