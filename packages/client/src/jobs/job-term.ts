import { RaftdbError } from '../errors.js';
import type { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import type { HeldLock } from '../locking/lock.js';
import type { Reader } from '../reader.js';
import type { Requester } from '../requests/requester.js';
import type { Operation } from '../transactions.js';
import { isBytes } from '../values/bytes.js';
import { errorTextOf } from './error-text.js';
import { padded, recordOf, recordSuffix, triggerSuffix } from './job-record.js';
import type { JobRecord, RecordedRun } from './job-record.js';
import { decide, isLate, withOutcome } from './job-rules.js';
import type { JobRules, Observation, Outcome } from './job-rules.js';
import type { JobWork } from './schedule-options.js';

/** A job of one client. */
export interface ScheduledJob {
  readonly store: Reader;
  readonly requester: Requester;
  /** Ends when the replica shuts down. */
  readonly scope: Scope;
  readonly loop: BackgroundLoop;
  readonly rules: JobRules;
  readonly work: JobWork;
  readonly onFailure: (error: unknown) => void;
}

/** The leader reads the record and the trigger this often, which makes one request a second even without batching. */
const pollMs = 2000;

/** What the holder of a job's lock does. Only it writes the record, and the fence refuses what arrives after its term. */
export class JobTerm {
  constructor(
    private readonly job: ScheduledJob,
    private readonly held: HeldLock,
  ) {}

  /** Waits until an attempt is due, and makes it. The lock then passes on, so that a failing replica does not get every attempt. */
  async run(): Promise<void> {
    const { scope, rules } = this.job;
    for (;;) {
      const observation = await this.retry(() => this.observe());
      const { record, takesTrigger, retryAtMs = Infinity } = decide(observation, rules);
      if (JSON.stringify(padded(record)) !== JSON.stringify(observation.record)) {
        await this.write(record, takesTrigger ? [{ op: 'delete', key: this.held.name + triggerSuffix }] : []);
      }
      if (record.run?.status === 'running') {
        const outcome = await this.attempt(record.run);
        const ended = withOutcome(record, outcome, scope.runtime.dateMs(), rules);
        await this.retry(() => this.write(ended));
        return;
      }
      const untilDueMs = Math.min(Date.parse(record.nextDueAt), retryAtMs) - scope.runtime.dateMs();
      await scope.sleep(Math.max(0, Math.min(pollMs, untilDueMs)), this.held.signal);
    }
  }

  private async observe(): Promise<Observation> {
    const { store, requester, scope } = this.job;
    const { name, signal } = this.held;
    const [stored, trigger] = await Promise.all(
      [recordSuffix, triggerSuffix].map((suffix) => store.getItem(name + suffix, { level: 'consistent', signal })),
    );
    const record = recordOf(
      stored === undefined || isBytes(stored.value) ? '' : requester.format.stringify(stored.value),
    );
    return { record, isTriggered: trigger !== undefined, nowMs: scope.runtime.dateMs() };
  }

  private async attempt(run: RecordedRun): Promise<Outcome> {
    const { held } = this;
    const { scope, rules, work, onFailure } = this.job;
    // The write before the attempt may have been slow.
    if (isLate(run, scope.runtime.dateMs(), rules)) {
      return { status: 'missed' };
    }
    try {
      held.signal.throwIfAborted();
      await work(held, { dueAt: new Date(run.dueAt), attempt: run.attempt, manual: run.manual });
      return { status: 'succeeded' };
    } catch (error) {
      held.throwIfLost();
      if (scope.isEnded) {
        return { status: 'interrupted' };
      }
      onFailure(error);
      return { status: 'failed', error: errorTextOf(error) };
    }
  }

  /**
   * Retries a request while the lock is held. Without an outcome, the next leader would repeat the attempt. And whatever refuses a
   * read, such as a late token, also refuses the release, so ending the term would block the job until the lock expires.
   */
  private retry<Result>(request: () => Promise<Result>): Promise<Result> {
    const { scope, loop } = this.job;
    return scope.child(this.held.lost).run(async (retrying) => {
      for (;;) {
        try {
          const result = await request();
          loop.succeed();
          return result;
        } catch (error) {
          if (!(error instanceof RaftdbError)) {
            throw error;
          }
          await loop.recover(error, retrying);
        }
      }
    });
  }

  /**
   * Lasts as long as the lock, because a write that timed out and took effect would cost an attempt. A shutdown leaves it the time
   * of an ordinary call.
   */
  private async write(record: JobRecord, more: readonly Operation[] = []): Promise<void> {
    const { requester, scope } = this.job;
    const put: Operation = { op: 'put', key: this.held.name + recordSuffix, value: padded(record) };
    await requester.lifecycle.requests.child().run((writing) => {
      const giveUp = (): void => {
        writing.end(scope.reason);
      };
      writing.own(scope.onEnd(() => writing.setTimer(giveUp, requester.timeoutMs)));
      return this.held.txn({ then: [put, ...more] }, { signal: writing.signal, timeoutMs: Infinity });
    });
  }
}
