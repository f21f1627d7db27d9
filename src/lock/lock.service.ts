import { randomInt } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import { ShuttingDownError } from '../consensus/callers/consensus.errors.js';
import { Access, accessProblem } from '../auth/access.js';
import { refuseWith } from '../auth/client-commands.js';
import { proposeOwn } from '../auth/own-commands.js';
import { RaftService } from '../consensus/raft.service.js';
import { Answer, jsonAnswer, LeaderRouting, Problem } from '../http/index.js';
import type { ApiRequest } from '../http/index.js';
import { checkedLockName, holderJson, lockLostProblem } from '../key/fence.js';
import { contentHeaders } from '../key/key-answers.js';
import { leaseProblem } from '../key/lifetime.js';
import { LeaseCommands } from '../lease/lease-commands.js';
import { randomLease } from '../lease/random-lease.js';
import { KeyValueStore, leaseText, lockNeed } from '../state-machine/index.js';
import type { CommandResult, LockCommand, Result } from '../state-machine/index.js';
import { lockBodyOf } from './lock-body.js';
import { WaitingRequests } from './waiting-requests.js';
import type { AcquireCommand, HeldSince, WaitingOutcome } from './waiting-requests.js';

/** Pause between two renewals of the places of waiting requests, in milliseconds. */
const RENEWAL_MS = 1000;

/** Time for a step that no client asked for, in milliseconds. */
const STEP_TIMEOUT_MS = 2000;

/** Requests that ask with one lease are told apart by a number below this. */
const ASKERS = 2 ** 47;

/** Gives locks to one client at a time. Every method throws `Problem` or `ConsensusError` if it cannot answer. */
@Injectable()
export class LockService implements OnModuleDestroy {
  private readonly requests: WaitingRequests;
  private readonly timer: NodeJS.Timeout;
  /** Whether consensus was told that requests wait. */
  private isWaitingNoted = false;
  private isStopping = false;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly routing: LeaderRouting,
    private readonly commands: LeaseCommands,
    private readonly access: Access,
  ) {
    this.requests = new WaitingRequests({
      propose: (command, onEnd, client = null) => {
        void this.proposeOwn(command, client).then(onEnd);
      },
      store,
      nowMs: () => performance.now(),
    });
    raft.onApplied(() => {
      this.requests.look();
    });
    this.timer = setInterval(() => {
      this.requests.renew();
      this.noteWaiting();
    }, RENEWAL_MS).unref();
  }

  get waitingCount(): number {
    return this.requests.size;
  }

  /** An open request would keep the server from closing. */
  onModuleDestroy(): void {
    this.isStopping = true;
    clearInterval(this.timer);
    this.requests.stopAll();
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
    } as const;
    const result = await this.commands.propose<AcquireCommand, Result<'locked' | 'lockHeld'>>(
      request,
      `/lock/${name}`,
      command,
      {
        locked: (locked) => locked,
        lockHeld: (held) => held,
        lockLost: refuseWith(lockLostProblem),
        lockTableFull: refuseWith(
          () => new Problem('OVERLOADED', 'Too many requests wait for locks. Nothing was changed.'),
        ),
        leaseNotFound: refuseWith(({ kind }) => leaseProblem(kind)),
      },
    );
    const held =
      result.kind === 'locked'
        ? { ...result, sinceMs }
        : await this.wait({ ...command, lease: result.lease }, { sinceMs, waitMs, request });
    if (held === null) {
      throw new Problem('LOCKED', 'Somebody else holds the lock.', { members: { holder: this.holderFor(name) } });
    }
    const waitedMs = Math.floor(held.sinceMs - sinceMs);
    return jsonAnswer({ name, fence: held.fence, lease: leaseText(held.lease), ttlMs: held.ttlMs, waitedMs });
  }

  async show(request: ApiRequest): Promise<Answer> {
    const name = checkedLockName(request.rest);
    await this.routing.startReadHere(request, await this.commands.start(request));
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
    const command = { kind: 'lock', step: 'release', name, fence } as const;
    return this.commands.propose(request, `/lock/${name}`, command, {
      deleted: ({ revision }) => jsonAnswer({ revision }),
      lockLost: refuseWith(lockLostProblem),
    });
  }

  /** @returns Null if the request did not get the lock in time. @throws Problem LEASE_NOT_FOUND. */
  private async wait(
    command: AcquireCommand,
    { sinceMs, waitMs, request }: { readonly sinceMs: number; readonly waitMs: number; readonly request: ApiRequest },
  ): Promise<HeldSince | null> {
    if (waitMs === 0) {
      return null;
    }
    let stop = (): void => undefined;
    const timer = setTimeout(() => {
      stop();
    }, waitMs);
    const ended = await new Promise<WaitingOutcome>((resolve) => {
      const { client, isGone } = request;
      stop = this.requests.add({ command, client, sinceMs, isGone, onEnd: resolve });
      if (!this.isWaitingNoted) {
        this.noteWaiting();
      }
    });
    clearTimeout(timer);
    this.requireAccess(command, ended, request);
    if (ended === 'leaseNotFound') {
      throw leaseProblem(ended);
    }
    if (ended === 'over' && this.isStopping) {
      throw new ShuttingDownError('the node is stopping; ask for the lock at another one');
    }
    return ended === 'over' || ended === 'refused' ? null : ended;
  }

  /** The lock does not wait for somebody who does not know of it, or lost the right to it. @throws Problem UNAUTHENTICATED, FORBIDDEN. */
  private requireAccess(command: AcquireCommand, ended: WaitingOutcome, request: ApiRequest): void {
    const refusal = this.access.refusal(request, [lockNeed(command.name, 'write')]);
    if (ended === 'refused' || refusal !== null || (typeof ended === 'object' && request.isGone())) {
      this.requests.leave(command);
    }
    if (ended === 'refused' || refusal !== null) {
      throw accessProblem(refusal ?? { kind: 'unauthenticated' });
    }
  }

  /** A lock that is freed at another node is passed on at once. Repeated, since a node that loaded its data again has forgotten it. */
  private noteWaiting(): void {
    const isWaiting = this.requests.size > 0;
    if (isWaiting || this.isWaitingNoted) {
      this.raft.noteWatched('locks', isWaiting);
    }
    this.isWaitingNoted = isWaiting;
  }

  private holderFor(name: string): object | null {
    const holder = this.store.lockHolder(name);
    return holder && (JSON.parse(holderJson(name, holder)) as object);
  }

  /** @returns Null if it is not known to be applied. */
  private async proposeOwn(command: LockCommand, client: ApiRequest['client']): Promise<CommandResult | null> {
    const pass = (result: CommandResult): CommandResult => result;
    return proposeOwn<LockCommand, CommandResult>(
      this.raft,
      { command, client },
      { timeoutMs: STEP_TIMEOUT_MS },
      {
        locked: pass,
        lockHeld: pass,
        lockLost: pass,
        lockTableFull: pass,
        leaseNotFound: pass,
        renewed: pass,
        noted: pass,
        deleted: pass,
        unauthenticated: pass,
        forbidden: pass,
      },
    ).catch(() => null);
  }
}
