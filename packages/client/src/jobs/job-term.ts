import type { BackgroundLoop } from '../lifetime/background-loop.js';
import { RetryLimit } from '../lifetime/retry-limit.js';
import type { Scope } from '../lifetime/scope.js';
import type { HeldLock } from '../locking/lock.js';
import type { ClientParts } from '../reader.js';
import type { Operation } from '../transactions.js';
import { isBytes } from '../values/bytes.js';
import { Writer } from '../writer.js';
import { errorTextOf } from './error-text.js';
import { padded, recordOf, recordSuffix, triggerSuffix } from './job-record.js';
import type { JobRecord, RecordedRun } from './job-record.js';
import { decide, isLate, withOutcome } from './job-rules.js';
import type { JobRules, Observation, Outcome } from './job-rules.js';
import type { JobWork } from './schedule-options.js';

/** A job of one client. */
export interface ScheduledJob extends ClientParts {
  /** Ends when the replica shuts down. */
  readonly scope: Scope;
  readonly loop: BackgroundLoop;
  readonly rules: JobRules;
  readonly work: JobWork;
  readonly onFailure: (error: unknown) => void;
}

export const missedRunErrorName = 'MissedRunError';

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
      const observation = await this.retry(() => this.observe(), this.held.lost);
      const { record, takesTrigger, retryAtMs = Infinity } = decide(observation, rules);
      if (JSON.stringify(padded(record)) !== JSON.stringify(observation.record)) {
        const more: Operation[] = takesTrigger ? [{ op: 'delete', key: this.held.name + triggerSuffix }] : [];
        await this.write(this.held, record, more);
        this.reportIfMissed(record, observation.record);
      }
      if (record.run?.status === 'running') {
        const outcome = await this.attempt(record.run);
        const ended = withOutcome(record, outcome, scope.runtime.dateMs(), rules);
        await this.recordOutcome(ended);
        this.reportIfMissed(ended, record);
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
   * Without an outcome, the next leader would repeat the attempt. So this goes on after the client has given the lock up. The store may
   * still have the lock, because its time stands still in an outage, and otherwise refuses the fence.
   */
  private recordOutcome(record: JobRecord): Promise<void> {
    const { requester, keyNames } = this.job;
    const writer = new Writer(requester, { lock: keyNames.full(this.held.name), fence: this.held.fence }, keyNames);
    return this.retry(() => this.write(writer, record));
  }

  private reportIfMissed({ run }: JobRecord, { run: before }: JobRecord): void {
    if (run?.status === 'missed' && (before?.status !== 'missed' || before.dueAt !== run.dueAt)) {
      const message = `The run of ${this.held.name} that was due at ${run.dueAt} was missed, because deadlineMs has passed.`;
      this.job.onFailure(Object.assign(new Error(message), { name: missedRunErrorName }));
    }
  }

  /** Whatever refuses a request for a while, such as a late token, also refuses the release. Ending the term would then gain nothing. */
  private retry<Result>(request: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    const { scope, loop } = this.job;
    const limit = new RetryLimit(scope.runtime, this.held);
    return scope.child(signal).run(async (retrying) => {
      for (;;) {
        try {
          const result = await request();
          loop.succeed();
          return result;
        } catch (error) {
          if (!limit.allows(error)) {
            throw error;
          }
          await loop.recover(error, retrying);
        }
      }
    });
  }

  /**
   * Gets at least the lock's TTL, because a write that timed out and took effect would cost an attempt. A shutdown leaves it the time
   * of an ordinary call.
   */
  private async write(writer: Writer, record: JobRecord, more: readonly Operation[] = []): Promise<void> {
    const { requester, scope } = this.job;
    const { name, ttlMs, fenceHeaders } = this.held;
    const put: Operation = { op: 'put', key: name + recordSuffix, value: padded(record) };
    const timeoutMs = Math.max(ttlMs, requester.timeoutMs);
    await requester.lifecycle.requests.child().run((writing) => {
      const giveUp = (): void => {
        writing.end(scope.reason);
      };
      writing.own(scope.onEnd(() => writing.setTimer(giveUp, requester.timeoutMs)));
      return writer.txn({ then: [put, ...more] }, { signal: writing.signal, timeoutMs, fenceHeaders });
    });
  }
}
