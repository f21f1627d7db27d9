import { Injectable } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Settings } from '../../config/table/settings.js';
import { Authenticator } from '../../services/auth/authenticator.js';
import { ClientLimits } from '../../services/limits/client-limits.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { clientLimitOf, HttpCaller, isWrite, problemResponse, TrustedProxies } from '../index.js';
import type { HttpAdapter, Problem, RequestHook, RouteLimit } from '../index.js';
import { credentialsOf } from '../requests/credentials.js';

/** Takes the client's address from `X-Forwarded-For`. Null if no proxy is trusted. */
export function resolveAddresses({ trustedProxies }: Settings): RequestHook | null {
  if (trustedProxies.length === 0) {
    return null;
  }
  const proxies = new TrustedProxies(trustedProxies);
  return (request, _reply, done) => {
    const forwardedFor = request.headers['x-forwarded-for'];
    if (typeof forwardedFor === 'string') {
      const value = proxies.clientAddress(request.raw.socket.remoteAddress ?? '', forwardedFor);
      Object.defineProperty(request, 'ip', { value });
    }
    done();
  };
}

/** Applies the per-client limits. A Nest guard would run after the body is read. */
@Injectable()
export class RateLimit {
  constructor(
    private readonly limits: ClientLimits,
    private readonly authenticator: Authenticator,
    private readonly store: KeyValueStore,
  ) {}

  /** Null if there are no limits. */
  check(sender: HttpAdapter['sender']): RequestHook | null {
    if (!this.limits.isOn) {
      return null;
    }
    return (request, reply, done) => {
      const problem = this.admit(request, reply);
      if (problem === null) {
        done();
        return;
      }
      // By the next turn a small body has arrived, so the connection stays usable. Immediate retries cannot prolong this turn.
      setImmediate(() => {
        sender.send(reply, problemResponse(problem, request.id));
      });
    };
  }

  /** Counts the request and charges its client. @returns The refusal; null if it may proceed. */
  private admit(request: FastifyRequest, reply: FastifyReply): Problem | null {
    const credentials = credentialsOf(request);
    if (credentials !== null) {
      request.identify = this.authenticator.identifier(credentials);
    }
    const caller = new HttpCaller(request);
    this.limits.countRequest(caller);
    const limit = clientLimitOf(request);
    return limit === 'none' || limit === 'service' ? null : this.charge(caller, limit, reply);
  }

  private charge(caller: HttpCaller, limit: RouteLimit, { raw, request }: FastifyReply): Problem | null {
    const allowance = this.limits.allowanceOf(caller);
    // Before the rate, which the retries of surplus watches would otherwise use up.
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
