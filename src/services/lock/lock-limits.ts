import { Injectable } from '@nestjs/common';
import type { Lock } from '../../shared/protocol/answers.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Allowance } from '../limits/allowance.js';
import { ClientLimits } from '../limits/client-limits.js';
import type { LockRequest } from './lock-request.js';

type Acquire = (request: LockRequest) => Promise<Lock>;

/**
 * Applies the per-client limits to lock requests.
 *
 * A long wait consists of several attempts, and the lock skips a waiter between two of them. So an attempt whose request has a
 * place or the lock is exempt from the rate, and gets a reserved slot if another request has taken its own.
 */
@Injectable()
export class LockLimits {
  constructor(
    private readonly limits: ClientLimits,
    private readonly store: KeyValueStore,
    private readonly barrier: ReadBarrier,
  ) {}

  /** Calls `acquire` if the limits allow it. @throws Problem TOO_MANY_REQUESTS. */
  run(context: RequestContext, request: LockRequest, acquire: Acquire): Promise<Lock> {
    return this.limits.isOn ? this.runLimited(context, request, acquire) : acquire(request);
  }

  /** Charges a read that keeps no lock alive, on a route that is otherwise exempt. @throws Problem TOO_MANY_REQUESTS. */
  chargeRead(context: RequestContext): void {
    if (this.limits.isOn && !this.limits.allowanceOf(context).takeRequest()) {
      throw this.limits.refuse(context, 'requests');
    }
  }

  private async runLimited(context: RequestContext, request: LockRequest, acquire: Acquire): Promise<Lock> {
    if (this.store.isBusy) {
      await this.barrier.settle();
    }
    const allowance = this.limits.allowanceOf(context);
    const standing = this.standingOf(context, request);
    const waits = request.waitMs > 0;
    const lacksSlot = waits && !allowance.hasFreeSlot('lock-waits', { mayUseReserve: standing !== 'new' });
    if (lacksSlot && standing !== 'holder' && this.store.read().locks.holder(request.name) !== null) {
      throw this.limits.refuse(context, 'lock-waits');
    }
    if (standing === 'new' && !takeRequest(allowance, request)) {
      throw this.limits.refuse(context, 'requests');
    }
    if (!lacksSlot) {
      const release = waits ? allowance.takeSlot('lock-waits') : null;
      return acquire(request).finally(release);
    }
    // A free lock needs no slot. Otherwise the standbys of one election could leave another one without a leader.
    return acquire({ ...request, waitMs: 0 }).catch((error: unknown) => {
      throw error instanceof Problem && error.code === 'LOCKED' ? this.limits.refuse(context, 'lock-waits') : error;
    });
  }

  /** What earlier attempts of the request have achieved, at any node. */
  private standingOf(
    { client }: RequestContext,
    { name, lease: given, idempotency }: LockRequest,
  ): 'new' | 'waiter' | 'holder' {
    const remembered = idempotency && this.store.peek().rememberedResult(idempotency.key, client?.tokenName ?? '');
    const lease = remembered?.kind === 'leased' ? remembered.lease : given;
    if (lease === null) {
      return 'new';
    }
    if (this.store.read().locks.holder(name)?.lease === lease) {
      return 'holder';
    }
    const phase = this.store.peek().locks.waiter({ name, lease })?.phase;
    return phase === 'waiting' || phase === 'left' ? 'waiter' : 'new';
  }
}

/** A last attempt cancels others, which this node may not have applied yet. */
function takeRequest(allowance: Allowance, { isLast }: LockRequest): boolean {
  return allowance.takeRequest() || (isLast && allowance.takeReservedRequest());
}
