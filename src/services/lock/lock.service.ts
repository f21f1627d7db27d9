import { randomInt } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import type { Holder, Lock, Written } from '../../shared/protocol/answers.js';
import { KeyValueStore, leaseText, lockPermission } from '../../state-machine/index.js';
import type { Fence, Idempotency, Result } from '../../state-machine/index.js';
import { Access } from '../auth/access.js';
import { AuditLog } from '../auth/audit-log.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { Gateway } from '../gateway/gateway.js';
import { ReadBarrier } from '../gateway/read-barrier.js';
import type { Freshness } from '../gateway/read-barrier.js';
import { randomLease } from '../lease/random-lease.js';
import { holderJson } from './holder-json.js';
import { LockLimits } from './lock-limits.js';
import { requireLocked } from './lock-list.service.js';
import type { LockRequest } from './lock-request.js';
import { LockWaits } from './lock-waits.js';
import type { AcquireCommand, HeldSince, WaitingOutcome } from './waiting-requests.js';

/** Requests that ask with one lease are told apart by a number below this. */
const ASKERS = 2 ** 47;

type Admitted = Result<'locked' | 'lockHeld'>;

/** Gives locks to one client at a time. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class LockService {
  constructor(
    private readonly store: KeyValueStore,
    private readonly gateway: Gateway,
    private readonly barrier: ReadBarrier,
    private readonly waits: LockWaits,
    private readonly access: Access,
    private readonly audit: AuditLog,
    private readonly limits: LockLimits,
  ) {}

  get waitingCount(): number {
    return this.waits.requests.size;
  }

  acquire(context: RequestContext, request: LockRequest): Promise<Lock> {
    return this.limits.run(context, request, (allowed) => this.acquireNow(context, allowed));
  }

  /** The holder of a lock, with its value as JSON text in UTF-8. @throws Problem NOT_LOCKED. */
  async holder(context: RequestContext, name: string, freshness: Freshness): Promise<Holder<Uint8Array>> {
    await this.barrier.wait(context, freshness);
    this.access.require(context, [lockPermission(name, 'read')]);
    const holder = requireLocked(this.store.read().locks.holder(name));
    return { name, fence: holder.fence, value: new Uint8Array(holder.value) };
  }

  release(context: RequestContext, fence: Fence, idempotency: Idempotency | null): Promise<Written> {
    const command = { kind: 'lock', step: 'release', name: fence.lock, fence: fence.fence } as const;
    return this.gateway.propose(
      context,
      { command, idempotency },
      {
        deleted: ({ revision }) => ({ revision }),
      },
    );
  }

  private async acquireNow(context: RequestContext, request: LockRequest): Promise<Lock> {
    const sinceMs = performance.now();
    const { name, lease, ttlMs, value, waitMs, isLast } = request;
    const command = {
      kind: 'lock',
      step: 'acquire',
      name,
      lease: lease ?? randomLease(),
      ttlMs,
      value,
      waits: waitMs > 0,
      asker: randomInt(ASKERS),
      ...(isLast && { isLast: true as const }),
    } as const;
    const outcome = await this.attempt(context, command, { ...request, sinceMs });
    if (outcome === 'over') {
      // The refusal names the holder.
      await this.barrier.settle();
    }
    const held = this.requireHeld(context, name, outcome);
    const waitedMs = Math.floor(held.sinceMs - sinceMs);
    return { name, fence: held.fence, lease: leaseText(held.lease), ttlMs: held.ttlMs, waitedMs };
  }

  private async attempt(
    context: RequestContext,
    asked: AcquireCommand,
    { sinceMs, waitMs, idempotency }: LockRequest & { readonly sinceMs: number },
  ): Promise<WaitingOutcome> {
    const pass = (result: Admitted): Admitted => result;
    const result: Admitted = await this.gateway.propose(
      context,
      { idempotency, command: asked },
      { locked: pass, lockHeld: pass },
    );
    const command = { ...asked, lease: result.lease };
    const isGone = (): boolean => context.isGone() || this.hasLostAccess(context, command.name);
    if (result.kind === 'locked' && isGone()) {
      this.waits.requests.leave(command);
      return 'over';
    }
    if (result.kind === 'locked') {
      return { lease: result.lease, fence: result.fence, ttlMs: result.ttlMs, sinceMs };
    }
    if (!result.isWaiting) {
      return 'over';
    }
    context.timeline?.enter('idle');
    const outcome = await this.waits.wait({ command, idempotency, caller: context, sinceMs, isGone }, waitMs);
    context.timeline?.enter('handle');
    if (outcome !== 'over' && 'fence' in outcome) {
      const on = { lock: command.name };
      this.audit.record(context, { action: 'lock acquire', on, outcome: 'done', revision: outcome.fence });
    }
    return outcome;
  }

  private hasLostAccess(context: RequestContext, name: string): boolean {
    return (
      this.store.peek().auth.tokens.required && this.access.refusal(context, [lockPermission(name, 'write')]) !== null
    );
  }

  /** @throws Problem LOCKED, or the refusal that ended the wait. */
  private requireHeld(context: RequestContext, name: string, outcome: WaitingOutcome): HeldSince {
    if (outcome === 'over') {
      this.access.require(context, [lockPermission(name, 'write')]);
      const found = this.store.read().locks.holder(name);
      const holder = found === null ? 'null' : holderJson(name, found);
      throw new Problem('LOCKED', 'Another client holds the lock.', { jsonMembers: { holder } });
    }
    if ('kind' in outcome) {
      throw this.gateway.problemOf(outcome, context.client);
    }
    return outcome;
  }
}
