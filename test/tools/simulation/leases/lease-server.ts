import { checkIntervalMs, ExpirySchedule } from '../../../../src/services/lease/expiry-schedule.js';
import { WaitingRequests } from '../../../../src/services/lock/waiting-requests.js';
import type { WaitingOutcome } from '../../../../src/services/lock/waiting-requests.js';
import type { AcquireCommand } from '../../../../src/services/lock/waiting-requests.js';
import { encodeCommand, leaseLevel } from '../../../../src/state-machine/index.js';
import type { Command, CommandEnvelope, CommandResult, LeaseId } from '../../../../src/state-machine/index.js';
import type { SimProcess } from '../sim-process.js';
import { logRate } from '../sim-world.js';

/** Pause between two renewals of the places of waiting requests, and time for a step of the node itself, in milliseconds. */
const renewalMs = 1000;
const stepTimeoutMs = 2000;

/** Time for a request of a client, in milliseconds. */
const requestTimeoutMs = 5000;

/** What a client has with a lock. */
export interface Held {
  readonly lease: LeaseId;
  readonly fence: number;
}

/** Called once with what came of a request; null: it was refused, or nobody knows. */
type OnResult = (result: CommandResult | null) => void;

/**
 * Leases and locks at one process: the shipped decisions, and around them what `LeaseReaper` and `LockService` do.
 *
 * Its times are milliseconds of the log, by the clock of the node.
 */
export class LeaseServer {
  private readonly time: ExpirySchedule;
  private readonly requests: WaitingRequests;
  private isLooking = false;

  constructor(readonly process: SimProcess) {
    const { store } = process.stateMachine;
    this.time = new ExpirySchedule(store, this.nowMs());
    this.requests = new WaitingRequests({
      propose: (command, onEnd, { idempotency = null } = {}) => {
        this.propose({ idempotency, command }, stepTimeoutMs, onEnd);
      },
      store,
      nowMs: () => this.nowMs(),
    });
    process.onChanged.push(() => {
      this.requests.checkAll();
    });
    this.repeat(checkIntervalMs, () => {
      this.look();
    });
    this.repeat(renewalMs, () => {
      this.requests.renew();
    });
  }

  /** Whether the cluster takes leases, as far as this node knows. */
  get isReady(): boolean {
    return this.process.stateMachine.level >= leaseLevel;
  }

  /** Runs a command for a client. */
  run(envelope: CommandEnvelope, onResult: OnResult): void {
    this.propose(envelope, requestTimeoutMs, onResult);
  }

  /**
   * Asks for a lock and waits for it.
   *
   * @param request - `waitMs` 0: it does not wait. `isGone`: whether the client has closed its connection.
   * @param onEnd - Gets null if somebody else has the lock, or if nobody knows.
   */
  acquire(
    envelope: CommandEnvelope & { readonly command: AcquireCommand },
    { waitMs, isGone }: { readonly waitMs: number; readonly isGone: () => boolean },
    onEnd: (held: Held | null) => void,
  ): void {
    const sinceMs = this.nowMs();
    this.run(envelope, (result) => {
      if (result?.kind === 'locked' && isGone()) {
        this.requests.leave({ ...envelope.command, lease: result.lease });
      }
      if (result?.kind !== 'lockHeld' || !result.isWaiting) {
        onEnd(result?.kind === 'locked' ? result : null);
        return;
      }
      const command = { ...envelope.command, lease: result.lease };
      const end = (outcome: WaitingOutcome): void => {
        onEnd(outcome === 'over' || 'kind' in outcome ? null : outcome);
      };
      this.after(waitMs, this.requests.add({ ...envelope, command, sinceMs, isGone, onEnd: end }));
    });
  }

  /** As `LeaseReaper` does it. */
  private look(): void {
    if (this.isLooking) {
      return;
    }
    this.isLooking = true;
    const isAwake = this.time.begin(this.nowMs());
    const proceed = (): void => {
      if (isAwake && this.time.isDue(this.leaderTimeMs)) {
        this.proposeOwn({ kind: 'lease', step: 'expire' }, (result) => {
          if (result?.kind === 'expired' && result.hasMore) {
            proceed();
          } else {
            end();
          }
        });
      } else {
        end();
      }
    };
    const end = (): void => {
      this.time.end(this.nowMs());
      this.isLooking = false;
    };
    proceed();
  }

  /** See `RaftService.leaderTime`. */
  private get leaderTimeMs(): number | null {
    const { core, loop } = this.process;
    return loop.termStart.term === core.state.currentTerm ? core.logTimeMs : null;
  }

  private proposeOwn(command: Command, onResult: OnResult): void {
    this.propose({ idempotency: null, command }, stepTimeoutMs, onResult);
  }

  private propose(envelope: CommandEnvelope, timeoutMs: number, onResult: OnResult): void {
    const { process } = this;
    const end = (result: unknown): void => {
      process.afterTurn(() => {
        onResult(result as CommandResult | null);
      });
    };
    const reject = (): void => {
      end(null);
    };
    const clockMs = timeoutMs / logRate(process.world.parameters);
    process.propose({ kind: 'command', data: encodeCommand(envelope) }, { resolve: end, reject }, clockMs);
  }

  private nowMs(): number {
    return this.process.clock.nowMs() * logRate(this.process.world.parameters);
  }

  private repeat(intervalMs: number, work: () => void): void {
    this.after(intervalMs, () => {
      work();
      this.repeat(intervalMs, work);
    });
  }

  /** A timer of the process: it waits while that is paused, and ends with it. */
  private after(delayMs: number, run: () => void): void {
    const { clock, world } = this.process;
    world.timeline.after(delayMs / (clock.rate * logRate(world.parameters)), () => {
      this.process.readStale(run);
    });
  }
}
