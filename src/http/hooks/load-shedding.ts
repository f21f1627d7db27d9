import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Problem } from '../../services/context/problem.js';
import { consensusDetails } from '../responses/problem-response.js';
import type { ResponseSender } from '../responses/response-sender.js';
import { timeoutMsOf } from '../requests/api-request.js';
import type { RequestHook } from './request-hook.js';

/** Decides whether writes are accepted, and counts the refused ones. */
export interface WriteGate {
  /** Whether too many writes are pending. */
  readonly isFull: boolean;
  /** Counts a write that was refused and has no effect. */
  recordRefusal(): void;
}

/** Created once: a new error for each refusal would cost as much as the rest of it. */
const overload = new Problem('OVERLOADED', consensusDetails.OVERLOADED);

/**
 * Refusals per second that are sent at once. The others are delayed by about a second, or half of the request's timeout
 * if that is less.
 */
export const PROMPT_REFUSALS_MAX = 500;
const SECOND_MS = 1000;

/**
 * Refuses writes while too many are pending. It does so before their bodies are parsed, because time spent on refusals
 * delays the pending writes.
 *
 * The response is sent in the next turn of the event loop. Otherwise clients that retry at once would keep this turn
 * from ending, and with it timers, peers and the waiting writes. By then a small body has arrived, so that the
 * connection can be used again.
 *
 * A refusal costs half as much as a write, so clients that ignore `Retry-After` could still take most of the node's
 * time. Delaying their refusals makes them back off.
 */
export function shedWrites(instance: FastifyInstance, sender: ResponseSender, gate: WriteGate): void {
  const hook = refuseWhileFull(sender, gate);
  instance.addHook('onRoute', (route) => {
    if (route.config?.isWrite === true) {
      route.onRequest = [route.onRequest ?? [], hook].flat();
    }
  });
}

function refuseWhileFull(sender: ResponseSender, gate: WriteGate): RequestHook {
  const pace = new RefusalPace();
  return (request, reply, done) => {
    if (!gate.isFull) {
      done();
      return;
    }
    setImmediate(() => {
      if (!request.raw.complete) {
        // A client that is still sending would not read the response. The write is checked again after its body.
        done();
        return;
      }
      gate.recordRefusal();
      // Drops the body.
      request.raw.resume();
      pace.schedule(request, () => {
        sender.refuse(reply, overload);
      });
    });
  };
}

class RefusalPace {
  private sinceMs = -Infinity;
  private count = 0;

  schedule(request: FastifyRequest, refuse: () => void): void {
    const nowMs = performance.now();
    if (nowMs - this.sinceMs >= SECOND_MS) {
      this.sinceMs = nowMs;
      this.count = 0;
    }
    this.count += 1;
    if (this.count <= PROMPT_REFUSALS_MAX) {
      refuse();
    } else {
      const meanMs = Math.min(SECOND_MS, timeoutMsOf(request) / 2);
      // At random, so that clients which came together do not return together.
      setTimeout(refuse, Math.round(meanMs * (0.5 + Math.random())));
    }
  }
}
