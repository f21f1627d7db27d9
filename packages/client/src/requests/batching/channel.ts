import type { JsonFormat } from '../../json-format.js';
import type { Parser, Success } from '../attempts/attempt.js';
import type { Call } from '../call.js';
import type { WaitingClient } from '../ordering/wait-limit.js';
import type { ClientLimits, Outlet } from '../ordering/write-order.js';

/** What batching needs of the requester. */
export interface Channel extends ClientLimits, WaitingClient {
  readonly json: JsonFormat;
  readonly attemptMs: number;
  /** Sends a call as a request of its own, with retries. */
  perform(call: Call, parser: Parser): Promise<Success>;
  newIdempotencyKey(): string;
}

/** Sends each call as a request of its own. */
export function withoutBatches(channel: Channel): Outlet {
  return { send: (call, parser) => channel.perform(call, parser).then(({ body }) => body) };
}

/** The results of a batch; undefined if the JSON is something else. */
export function resultsIn(body: unknown): readonly unknown[] | undefined {
  const { results } = (body ?? {}) as { readonly results?: unknown };
  return Array.isArray(results) ? results : undefined;
}
