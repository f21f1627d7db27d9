import { unknownExpiry } from '../../../../../src/shared/protocol/expiry.js';
import { assert } from '../../../../../src/shared/lib/assert.js';
import type { Runtime } from '../../runtime.js';
import type { Failover } from '../failover/failover.js';
import type { Finding } from '../failover/node-search.js';
import { TrackedAttempt } from '../failover/tracked-attempt.js';
import { rulesOf } from '../kinds.js';
import { isConclusive } from '../outcome.js';
import type { Pool } from '../pools/pool.js';
import type { Attempt, Failed, Result } from './attempt.js';
import { failedOf } from './sender.js';
import type { Sender } from './sender.js';

/** So many calls of a client race on a guess at a time. If a burst is slow because its link is full, a copy of each would fail it. */
export const guessedRacesMax = 8;

export interface RaceContext {
  readonly runtime: Runtime;
  readonly sender: Sender;
  /** Null if every attempt runs until its time limit. */
  readonly failover: Failover | null;
  readonly guessedRaces: Pool;
}

/**
 * The open attempts of one call: the current one, and at most one that has stalled (ADR 37).
 *
 * For the call, a stalled attempt has failed with an unknown outcome. Its copy is therefore an ordinary retry, and the failure of that
 * copy is uncertain. But the attempt stays open and can still win, so a call that was only slow loses no time.
 */
export class Race {
  /** The result of the stalled attempt, once it has decided the call. */
  private winner: Result | null = null;
  private current: TrackedAttempt | null = null;
  private stalled: TrackedAttempt | null = null;
  /** Resumes the loop of the call, which waits for one thing at a time. */
  private resume: ((result: Result) => void) | undefined;

  constructor(
    private readonly context: RaceContext,
    private readonly onLateFailure: (failed: Failed) => void,
  ) {}

  get isDecided(): boolean {
    return this.winner !== null;
  }

  /** Resolves when this attempt ends or stalls, or when the stalled one wins. */
  send(attempt: Attempt): Promise<Result> {
    const { runtime, sender, failover } = this.context;
    assert(this.current === null && this.winner === null, 'a call has one current attempt, until it is decided');
    if (failover === null || rulesOf(attempt.call).ifLost === 'wait') {
      return sender.send(attempt);
    }
    const sent = this.stalled === null ? attempt : asCopy(attempt, this.stalled);
    const tracked = new TrackedAttempt(sent, failover, runtime, (finding, mayBeUploading) => {
      void this.stallIfLost(tracked, finding, mayBeUploading);
    });
    this.current = tracked;
    return new Promise((resolve, reject) => {
      this.resume = resolve;
      tracked.ended = sender.send(sent, tracked).then(this.finish.bind(this, tracked), reject);
    });
  }

  /** Calls `listener` if the stalled attempt wins before the next one is sent. */
  onDecided(listener: () => void): void {
    this.resume = listener;
  }

  /** For a call that sends no further attempt. @returns The result of the stalled one, if that wins; only once. */
  async lastResult(): Promise<Result | null> {
    if (this.stalled !== null) {
      await this.stalled.ended;
    }
    const { winner } = this;
    this.winner = null;
    return winner;
  }

  /** Aborts the open attempts. Those of a renewal run on, because an overloaded node takes seconds to replace a connection. */
  end(): void {
    for (const loser of [this.current, this.stalled]) {
      if (loser !== null && rulesOf(loser.attempt.call).isVital !== true) {
        loser.signal.end();
      }
    }
    this.current = null;
    this.stalled = null;
  }

  private finish(tracked: TrackedAttempt, result: Result): void {
    // A stream still has to end with its call.
    if ('error' in result || result.attempt.parser !== null) {
      tracked.detach();
    }
    if (tracked === this.current) {
      this.current = null;
      // A refused token is replaced, and an attempt with the next one must not race.
      if (!('error' in result) || result.next === 'stop') {
        this.end();
      }
      this.resume?.(result);
    } else if (tracked === this.stalled) {
      this.stalled = null;
      this.finishStalled(result);
    }
  }

  private finishStalled(result: Result): void {
    if ('error' in result && !mayWin(result)) {
      this.onLateFailure(result);
      return;
    }
    this.winner = result;
    this.end();
    this.resume?.(result);
  }

  private async stallIfLost(tracked: TrackedAttempt, finding: Finding, mayBeUploading: boolean): Promise<void> {
    const { call, deadline } = tracked.attempt;
    const isGuess = finding !== 'moved';
    if ((isGuess && mayBeUploading) || !(await this.countsAsLost(tracked.attempt, finding))) {
      return;
    }
    // The older attempt stays, because it finishes first if both are only slow.
    const staysOpen = rulesOf(call).ifLost === 'race' && this.stalled === null && !mayBeUploading;
    if (!staysOpen || !isGuess || rulesOf(call).isVital === true) {
      this.stall(tracked, staysOpen);
      return;
    }
    const race = async (): Promise<void> => {
      if (deadline.allows(0) && this.stall(tracked, true)) {
        await tracked.ended;
      }
    };
    // It rejects only if the attempt or the client has ended.
    await this.context.guessedRaces.run(race, { leaveQueueByMs: Infinity }, tracked.signal).catch(() => undefined);
  }

  /** Lets the call continue without an attempt. @returns False if that has got its response or has stalled meanwhile. */
  private stall(tracked: TrackedAttempt, staysOpen: boolean): boolean {
    if (tracked !== this.current || !tracked.isSilent) {
      return false;
    }
    const thrown = new Error('it stayed silent while another connection responded');
    tracked.isStalled = true;
    this.current = null;
    if (staysOpen) {
      this.stalled = tracked;
    } else {
      tracked.signal.end(thrown);
    }
    this.resume?.({ ...failedOf(tracked.attempt, { kind: 'network', thrown, isAborted: true }), isStalled: true });
    return true;
  }

  private countsAsLost({ call, deadline, silentAttempts }: Attempt, finding: Finding): boolean | Promise<boolean> {
    if (call.isResponseDue !== undefined) {
      return finding === 'moved' || call.isResponseDue(finding === 'likelyLost');
    }
    // Copies without a sign of a failure would double the load of a slow cluster. A lease is worth one.
    const { isVital = false, isUrgent = false } = rulesOf(call);
    const needsNoSign = isVital ? this.stalled === null : silentAttempts > 0 || isUrgent;
    return deadline.allows(0) && (finding !== 'possiblyLost' || needsNoSign);
  }
}

/** A 401 may be due to the clock of that node, or to a token that has expired meanwhile. After `LOCKED`, the caller waits or cancels. */
function mayWin(failed: Failed): boolean {
  const { attempt, error } = failed;
  const isDecisive = error.code === 'LOCKED' || isConclusive(attempt.call, failed);
  return attempt.call.kind !== 'timeRequest' && error.status !== 401 && isDecisive;
}

/** Nodes keep idempotency records by token, and only until the expiry. If either differed, both attempts could take effect. */
function asCopy(copy: Attempt, { attempt: original }: TrackedAttempt): Attempt {
  // A node always rejects an attempt that asks for the time.
  assert(
    original.expiry === unknownExpiry ||
      (copy.expiry === original.expiry && copy.call.idempotencyKey === original.call.idempotencyKey),
    'a copy has the expiry and the idempotency key of the attempt that it races',
  );
  return { ...copy, token: original.token };
}
