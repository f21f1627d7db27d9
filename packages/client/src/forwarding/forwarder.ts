import type { RaftdbClient } from '../client.js';
import { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import type { ClientParts } from '../reader.js';
import { kindAt } from '../requests/call.js';
import { needsIdempotencyKey } from '../requests/routes.js';
import { operationOf } from './batched-request.js';
import { Exchange } from './exchange.js';
import type { ForwardedRequest, ForwardedResponse } from './exchange.js';
import { forwardLock } from './forward-lock.js';
import { forwardPoll } from './forward-poll.js';
import { ResumingWatch } from './resuming-watch.js';

/**
 * Performs the requests of other programs with a client's failover, idempotency keys, expiries and credentials, and returns the responses
 * of the nodes. `raftctl proxy` is its only user.
 */
export class Forwarder {
  private readonly parts: ClientParts;
  /** The parent of the requests that last until something happens. */
  private readonly waits: Scope;

  constructor(client: RaftdbClient) {
    this.parts = client.parts;
    this.waits = this.parts.requester.lifecycle.work.child();
  }

  /** The time limit of a request that has neither `timeout` nor `wait`. */
  get timeoutMs(): number {
    return this.parts.requester.timeoutMs;
  }

  /** @throws RaftdbError if no response of a node tells the outcome; the reason of the request's signal. */
  async forward(request: ForwardedRequest): Promise<ForwardedResponse> {
    const exchange = new Exchange(this.parts.requester, request);
    try {
      return await this.perform(exchange);
    } catch (error) {
      const refusal = exchange.refusalOf(error);
      if (refusal === null) {
        throw error;
      }
      return refusal;
    }
  }

  /** Ends the watches and the waits for locks, also later ones. Other requests continue. */
  endWaits(): void {
    this.waits.end(new RaftdbError('The proxy is shutting down.', { code: 'SHUTTING_DOWN', status: null }));
  }

  private perform(exchange: Exchange): Promise<ForwardedResponse> {
    const { target, call, requester, request } = exchange;
    const kind = request.route.proxyKind;
    const { waitMs } = target;
    if (kind === 'watch' && !target.has('wait')) {
      return new ResumingWatch(exchange, this.parts, this.waits.child(call.signal)).open();
    }
    if (kind === 'watch' && waitMs !== null) {
      return forwardPoll(exchange, waitMs, this.waits.child(call.signal));
    }
    if (kind === 'lock') {
      return forwardLock(exchange, (waitMs === null ? requester.lifecycle.work : this.waits).child(call.signal));
    }
    const idempotencyKey =
      call.idempotencyKey ?? (needsIdempotencyKey(kind) ? requester.newIdempotencyKey() : undefined);
    // A watch gets here with an invalid `wait`, which the node refuses.
    const sentKind = kindAt(target.text, kind === 'watch' ? 'read' : kind);
    return exchange.send({ kind: sentKind, idempotencyKey, operation: operationOf(exchange) });
  }
}
