import type { RaftdbClient } from '../client.js';
import { RaftdbError } from '../errors.js';
import { recordSuffix, triggerSuffix } from './job-record.js';
import { readJob } from './job-status.js';
import type { JobAtRevision, JobStatus } from './job-status.js';

/** A run that a replica takes up before a manual one. */
export type UnfinishedRun =
  | { readonly state: 'running' | 'lost' | 'interrupted' }
  | { readonly state: 'retrying'; readonly retryAt: string | null }
  | { readonly state: 'due'; readonly dueAt: string };

/**
 * - `requested`: a manual run is pending or has started.
 * - `unfinished`: nothing was written, because the manual run would follow another one.
 * - `changed`: nothing was written, because the record keeps changing, or has changed since an unconfirmed write.
 * - `missing`: the job has no record.
 */
export type RunRequestResult =
  | { readonly kind: 'requested'; readonly job: JobStatus }
  | { readonly kind: 'unfinished'; readonly unfinished: UnfinishedRun }
  | { readonly kind: 'changed' | 'missing' };

/** A write fails if a replica changes the record between the read and the write. */
const writesMax = 10;

/**
 * An operator's request for one manual run, in raftctl or the console. However often it is sent, it starts at most one.
 *
 * The trigger is written only while the record has the revision that was read, and a replica changes the record when it takes a
 * trigger. So all writes for one revision start one run together. Unlike an idempotency key, that does not expire.
 */
export class RunRequest {
  /** The job as it was before a write whose outcome is unknown. No later revision gets a write. */
  private unconfirmed: JobAtRevision | undefined;

  constructor(
    private readonly store: RaftdbClient,
    private readonly name: string,
  ) {}

  /** Whether an earlier call of {@link send} has failed, but may have taken effect. */
  get isUnconfirmed(): boolean {
    return this.unconfirmed !== undefined;
  }

  /** @param addsRun - The operator has agreed to a run in addition to an unfinished one. */
  async send({ addsRun }: { readonly addsRun: boolean }): Promise<RunRequestResult> {
    for (let writes = 0; writes < writesMax; writes++) {
      const job = await readJob(this.store, this.name);
      if (job === null) {
        return { kind: 'missing' };
      }
      const result = this.resultWithoutWrite(job, addsRun);
      if (result !== null) {
        return result;
      }
      if (await this.write(job)) {
        return { kind: 'requested', job };
      }
    }
    return { kind: 'changed' };
  }

  /** Null if the trigger is to be written. */
  private resultWithoutWrite(job: JobAtRevision, addsRun: boolean): RunRequestResult | null {
    const { unconfirmed } = this;
    // A pending request can start at any moment, and a write after that would start another run.
    if (job.triggered) {
      return { kind: 'requested', job };
    }
    if (unconfirmed !== undefined && unconfirmed.revision !== job.revision) {
      const hasStarted = job.run?.manual === true && job.run.dueAt !== unconfirmed.run?.dueAt;
      return hasStarted ? { kind: 'requested', job } : { kind: 'changed' };
    }
    const unfinished = unfinishedRunOf(job);
    return unfinished === null || addsRun ? null : { kind: 'unfinished', unfinished };
  }

  private async write(job: JobAtRevision): Promise<boolean> {
    try {
      const { succeeded } = await this.store.txn({
        if: [{ key: job.name + recordSuffix, modRevision: job.revision }],
        then: [{ op: 'put', key: job.name + triggerSuffix, value: true }],
      });
      return succeeded;
    } catch (error) {
      if (error instanceof RaftdbError && error.mayHaveHappened) {
        this.unconfirmed = job;
      }
      throw error;
    }
  }
}

/** Follows the order of `decide`, in which an occurrence that is due replaces a run that waits for another attempt. */
export function unfinishedRunOf({ run, lost, nextDueAt }: JobStatus): UnfinishedRun | null {
  if (run?.status === 'running' && !lost) {
    return { state: 'running' };
  }
  if (nextDueAt !== null && Date.parse(nextDueAt) <= Date.now()) {
    return { state: 'due', dueAt: nextDueAt };
  }
  if (run?.status === 'retrying') {
    return { state: 'retrying', retryAt: run.retryAt };
  }
  if (run?.status === 'interrupted') {
    return { state: 'interrupted' };
  }
  return lost ? { state: 'lost' } : null;
}
