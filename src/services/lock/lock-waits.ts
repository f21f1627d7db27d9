import { Injectable } from '@nestjs/common';
import type { OnModuleDestroy } from '@nestjs/common';
import { OutcomeUnknownError, ShuttingDownError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { CommandResult, LockCommand } from '../../state-machine/index.js';
import { Gateway } from '../gateway/gateway.js';
import { LagMonitor } from '../health/lag-monitor.js';
import { WaitingRequests } from './waiting-requests.js';
import type { Origin, WaitingOutcome, WaitingRequest } from './waiting-requests.js';

/** Pause between two renewals of the places of waiting requests, in milliseconds. */
const RENEWAL_MS = 1000;

/** Time for a step that no client asked for, in milliseconds. */
const STEP_TIMEOUT_MS = 2000;

/** Connects the waiters of this node to its timers and to consensus. */
@Injectable()
@Periodic({ stage: 'listening' })
export class LockWaits implements PeriodicTask, OnModuleDestroy {
  readonly intervalMs = RENEWAL_MS;
  readonly requests: WaitingRequests;
  /** Whether consensus was told that requests wait. */
  private isWaitingRecorded = false;
  private isStopping = false;
  /** How often all waits were ended because the node was behind. */
  private interruptions = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    store: KeyValueStore,
    lag: LagMonitor,
  ) {
    this.requests = new WaitingRequests({
      propose: (command, onEnd, origin = {}) => {
        void this.propose(command, origin).then(onEnd);
      },
      store,
      nowMs: () => performance.now(),
    });
    let { tokens } = store.peek().auth;
    raft.onApplied(() => {
      if (store.peek().auth.tokens !== tokens) {
        ({ tokens } = store.peek().auth);
        this.requests.stopGone();
      }
      if (!store.isBusy) {
        this.requests.checkAll();
      }
    });
    lag.onBehind(() => {
      this.interruptions += 1;
      this.requests.stopAll();
    });
  }

  run(): void {
    this.requests.renew();
    this.recordWaiting();
  }

  /** An open request would keep the server from closing. */
  onModuleDestroy(): void {
    this.isStopping = true;
    this.requests.stopAll();
  }

  /** Waits at a place for at most `waitMs`. @throws ShuttingDownError; OutcomeUnknownError if the node falls behind. */
  async wait(request: Omit<WaitingRequest, 'onEnd'>, waitMs: number): Promise<WaitingOutcome> {
    const { interruptions } = this;
    let timer: NodeJS.Timeout | undefined;
    const outcome = await new Promise<WaitingOutcome>((onEnd) => {
      timer = setTimeout(this.requests.add({ ...request, onEnd }), this.isStopping ? 0 : waitMs);
      if (!this.isWaitingRecorded) {
        this.recordWaiting();
      }
    });
    clearTimeout(timer);
    if (outcome === 'over' && this.isStopping) {
      throw new ShuttingDownError('the node is stopping; retry the lock request on another node');
    }
    if (outcome === 'over' && this.interruptions !== interruptions) {
      throw new OutcomeUnknownError('the node is behind, and cannot tell whether the lock was granted');
    }
    return outcome;
  }

  /** A lock that is freed at another node is passed on at once. Repeated, since a node that loaded its data again has forgotten it. */
  private recordWaiting(): void {
    const isWaiting = this.requests.size > 0;
    if (isWaiting || this.isWaitingRecorded) {
      this.raft.recordWatched('locks', isWaiting);
    }
    this.isWaitingRecorded = isWaiting;
  }

  /** @returns Null if it is not known to be applied. */
  private propose(command: LockCommand, { caller, idempotency = null }: Origin): Promise<CommandResult | null> {
    const pass = (result: CommandResult): CommandResult => result;
    const own = { command, client: caller?.client ?? null, idempotency };
    return this.gateway
      .proposeOwn<LockCommand, CommandResult, typeof idempotency>(
        own,
        { timeoutMs: STEP_TIMEOUT_MS },
        {
          locked: pass,
          lockHeld: pass,
          lockLost: pass,
          lockTableFull: pass,
          quotaExceeded: pass,
          prefixFull: pass,
          leaseNotFound: pass,
          renewed: pass,
          noted: pass,
          deleted: pass,
          unauthenticated: pass,
          forbidden: pass,
          idempotencyKeyReused: pass,
          idempotencyTableFull: pass,
        },
      )
      .catch(() => null);
  }
}
