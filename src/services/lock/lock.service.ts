import { randomInt } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { Access, accessProblem } from '../auth/access.js';
import { AuditLog } from '../auth/audit-log.js';
import { ClientCommands, refuseWith, throwSharedRefusal } from '../gateway/gateway.js';
import type { ClientCommand } from '../gateway/gateway.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Answer, jsonAnswer, LeaderRouting, Problem } from '../../http/index.js';
import type { ApiRequest, Deadline } from '../../http/index.js';
import { checkedLockName, holderJson, lockLostProblem } from '../../http/routes/shared/fence.js';
import { contentHeaders } from '../../http/routes/kv/key-answers.js';
import { leaseProblem } from '../../http/routes/shared/lifetime.js';
import { LeaseCommands } from '../lease/lease-commands.js';
import { randomLease } from '../lease/random-lease.js';
import {
  handleResult,
  KeyValueStore,
  leaseText,
  lockAttemptsLevel,
  lockNeed,
  lockReleaseLevel,
} from '../../state-machine/index.js';
import type { Command, Fence, Result } from '../../state-machine/index.js';
import { lockBodyOf } from '../../http/routes/lock/lock-body.js';
import { LockWaits } from './lock-waits.js';
import type { AcquireCommand, HeldSince, WaitingOutcome } from './waiting-requests.js';

/** Requests that ask with one lease are told apart by a number below this. */
const ASKERS = 2 ** 47;

const acquireRefusals = {
  lockLost: refuseWith(lockLostProblem),
  lockTableFull: refuseWith(() => new Problem('OVERLOADED', 'Too many requests wait for locks. Nothing was changed.')),
  leaseNotFound: refuseWith(() => leaseProblem('leaseNotFound')),
};

type Admitted = Result<'locked' | 'lockHeld'>;
type Release = Omit<ClientCommand<Extract<Command, { kind: 'delete' } | { step: 'release' }>>, 'idempotency'>;

/** Gives locks to one client at a time. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class LockService {
  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly leases: LeaseCommands,
    private readonly commands: ClientCommands,
    private readonly waits: LockWaits,
    private readonly access: Access,
    private readonly audit: AuditLog,
  ) {}

  get waitingCount(): number {
    return this.waits.requests.size;
  }

  async acquire(request: ApiRequest): Promise<Answer> {
    const sinceMs = performance.now();
    const name = checkedLockName(request.rest);
    const { lease, ttlMs, value } = lockBodyOf(request.body);
    const waitMs = request.query.waitMs() ?? 0;
    const command = {
      kind: 'lock',
      step: 'acquire',
      name,
      lease: lease ?? randomLease(),
      ttlMs,
      value,
      waits: waitMs > 0,
      asker: randomInt(ASKERS),
      ...(isLastAttempt(request, waitMs) && this.store.level >= lockAttemptsLevel && { isLast: true as const }),
    } as const;
    const held = this.requireHeld(request, name, await this.attempt(request, command, { sinceMs, waitMs }));
    const waitedMs = Math.floor(held.sinceMs - sinceMs);
    return jsonAnswer({ name, fence: held.fence, lease: leaseText(held.lease), ttlMs: held.ttlMs, waitedMs });
  }

  async show(request: ApiRequest): Promise<Answer> {
    const name = checkedLockName(request.rest);
    await this.routing.startReadHere(request, await this.leases.start(request));
    this.access.require(request, [lockNeed(name, 'read')]);
    const holder = this.store.lockHolder(name);
    if (holder === null) {
      throw new Problem('NOT_LOCKED', 'Nobody holds this lock.');
    }
    return new Answer(200, contentHeaders, `${holderJson(name, holder)}\n`);
  }

  async release(request: ApiRequest): Promise<Answer> {
    const name = checkedLockName(request.rest);
    const fence = request.query.revision('fence');
    if (fence === null) {
      throw new Problem('INVALID_PARAMETER', 'Give the fence that came with the lock.');
    }
    const idempotency = this.leases.idempotencyOf(request, `/lock/${name}`);
    const deadline = await this.leases.start(request);
    const release = await this.releaseOf(request, { lock: name, fence }, deadline);
    return this.commands.propose(request, { ...release, idempotency }, deadline, {
      deleted: ({ revision }) => jsonAnswer({ revision }),
      lockLost: refuseWith(lockLostProblem),
      conditionFailed: refuseWith(lockLostProblem),
    });
  }

  private async attempt(
    request: ApiRequest,
    asked: AcquireCommand,
    { sinceMs, waitMs }: { readonly sinceMs: number; readonly waitMs: number },
  ): Promise<WaitingOutcome> {
    const idempotency = this.leases.idempotencyOf(request, `/lock/${asked.name}`);
    const deadline = await this.leases.start(request);
    const { canWithdraw } = this.waits.requests;
    const pass = (result: Admitted): Admitted => result;
    const handlers = { ...acquireRefusals, locked: pass, lockHeld: pass };
    const result: Admitted = await this.commands.propose(request, { idempotency, command: asked }, deadline, handlers);
    const command = { ...asked, lease: result.lease };
    const isGone = (): boolean => request.isGone() || this.hasLostAccess(request, command.name);
    if (result.kind === 'locked' && canWithdraw && isGone()) {
      this.waits.requests.leave(command);
      return 'over';
    }
    if (result.kind === 'locked') {
      return { lease: result.lease, fence: result.fence, ttlMs: result.ttlMs, sinceMs };
    }
    if (!result.isWaiting) {
      return 'over';
    }
    const outcome = await this.waits.wait({ command, idempotency, client: request.client, sinceMs, isGone }, waitMs);
    if (outcome !== 'over' && 'fence' in outcome) {
      const on = { lock: command.name };
      this.audit.note(request, { action: 'lock acquire', on, outcome: 'done', revision: outcome.fence });
    }
    return outcome;
  }

  private hasLostAccess(request: ApiRequest, name: string): boolean {
    return this.store.rights.required && this.access.refusal(request, [lockNeed(name, 'write')]) !== null;
  }

  /** @throws Problem LOCKED, or the refusal that ended the wait. */
  private requireHeld(request: ApiRequest, name: string, outcome: WaitingOutcome): HeldSince {
    if (outcome === 'over') {
      this.access.require(request, [lockNeed(name, 'write')]);
      const found = this.store.lockHolder(name);
      const holder = found && (JSON.parse(holderJson(name, found)) as object);
      throw new Problem('LOCKED', 'Somebody else holds the lock.', { members: { holder } });
    }
    if ('kind' in outcome) {
      throwSharedRefusal(outcome);
      return handleResult<keyof typeof acquireRefusals, never>(outcome, acquireRefusals);
    }
    return outcome;
  }

  /** Below `lockReleaseLevel` a release ends its lease unchecked, so the node checks before it proposes one. */
  private async releaseOf(request: ApiRequest, fence: Fence, deadline: Deadline): Promise<Release> {
    const release = { command: { kind: 'lock', step: 'release', name: fence.lock, fence: fence.fence } } as const;
    if (this.store.level >= lockReleaseLevel) {
      return release;
    }
    await this.raft.read('consistent', deadline);
    const holder = this.store.lockHolder(fence.lock);
    if (holder?.fence !== fence.fence || this.hasLostAccess(request, fence.lock)) {
      return release;
    }
    const { refusal, isLeaseBorrowed } = this.store.checkRelease(holder, request.client ?? undefined);
    if (refusal !== null) {
      this.audit.note(request, { action: 'lock release', on: { lock: fence.lock }, outcome: 'FORBIDDEN' });
      throw accessProblem(refusal);
    }
    return isLeaseBorrowed ? { fence, command: { kind: 'delete', key: holder.key, condition: null } } : release;
  }
}

/** It is a header because older nodes ignore those, and refuse unknown parameters. @throws Problem INVALID_PARAMETER. */
function isLastAttempt({ headers }: ApiRequest, waitMs: number): boolean {
  const value = String(headers['raftdb-last-attempt'] ?? 'false').toLowerCase();
  if (value !== 'false' && (value !== 'true' || waitMs > 0)) {
    throw new Problem('INVALID_PARAMETER', 'Raftdb-Last-Attempt is true or false. Send a last attempt without wait.');
  }
  return value === 'true';
}
