import { Injectable } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Authenticator } from '../../services/auth/authenticator.js';
import type { Problem } from '../../services/context/problem.js';
import { ClientLimits } from '../../services/limits/client-limits.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { HttpCaller, isWrite } from '../requests/api-request.js';
import { credentialsOf } from '../requests/credentials.js';
import { clientLimitOf } from '../requests/route-policy.decorator.js';
import type { RouteLimit } from '../requests/route-policy.decorator.js';
import type { ResponseSender } from '../responses/response-sender.js';
import type { RequestHook } from './request-hook.js';

/** Identifies the client of each request, counts it and applies the per-client limits. A Nest guard would run after the body is read. */
@Injectable()
export class RateLimit {
  constructor(
    private readonly limits: ClientLimits,
    private readonly authenticator: Authenticator,
    private readonly store: KeyValueStore,
  ) {}

  hook(sender: ResponseSender): RequestHook {
    return (request, reply, done) => {
      const problem = this.admit(request, reply);
      if (problem === null) {
        done();
        return;
      }
      // By the next turn of the event loop, a small body has arrived, so the connection stays usable. And clients that
      // retry at once cannot keep this turn from ending.
      setImmediate(() => {
        sender.refuse(reply, problem);
      });
    };
  }

  /** Counts the request and charges its client. @returns The problem if it is over a limit, or else null. */
  private admit(request: FastifyRequest, reply: FastifyReply): Problem | null {
    const credentials = credentialsOf(request);
    if (credentials !== null) {
      request.identify = this.authenticator.identifier(credentials);
    }
    const caller = new HttpCaller(request);
    this.limits.countRequest(caller);
    const limit = this.limits.isOn ? clientLimitOf(request) : 'none';
    return limit === 'none' || limit === 'service' ? null : this.charge(caller, limit, reply);
  }

  private charge(caller: HttpCaller, limit: RouteLimit, { raw, request }: FastifyReply): Problem | null {
    const allowance = this.limits.allowanceOf(caller);
    // Checked before the rate, which the retries of refused watches would otherwise use up.
    if (limit === 'watch' && !allowance.hasFreeSlot('watches')) {
      return this.limits.refuse(caller, 'watches');
    }
    if (!allowance.takeRequest()) {
      const mayUseReserve = limit === 'reserve' || this.isAppliedWrite(request);
      return mayUseReserve && allowance.takeReservedRequest() ? null : this.limits.refuse(caller, 'requests');
    }
    // A response emits `close` however it ends, but a pipelined request can start after that.
    if (limit === 'watch' && !request.raw.socket.destroyed) {
      raw.once('close', allowance.takeSlot('watches'));
    }
    return null;
  }

  /** Whether the request repeats a write that took effect. Its client has lost the response and needs the outcome. */
  private isAppliedWrite(request: FastifyRequest): boolean {
    const key = request.headers['idempotency-key'];
    return (
      typeof key === 'string' &&
      isWrite(request.method) &&
      this.store.peek().rememberedResult(key, request.identify()?.tokenName ?? '') !== undefined
    );
  }
}
