import type { HeldLock, JobRun, RecordedRun, RunStatus } from '../../../../packages/client/src/index.js';
import type { JobRecord } from '../../../../packages/client/src/jobs/job-record.js';
import type { Change } from '../../../../src/shared/protocol/answers.js';
import { isRecordWrite } from '../faults/refused-records.js';
import { driftMax } from '../kernel/simulated-process.js';
import type { Program } from '../program/program.js';
import type { World } from '../world.js';

export const attemptsMax = 3;

/** Without faults, a run that is due has ended after this time. */
const settledMs = 12_000;

const unfinished: readonly RunStatus[] = ['running', 'retrying', 'interrupted'];

interface Attempt {
  readonly program: Program;
  readonly held: HeldLock;
  readonly dueAt: string;
  readonly startedMs: number;
  /** When the work ended, and the statuses that may follow from how it did. */
  end?: { readonly atMs: number; readonly statuses: readonly RunStatus[] };
  /** Whether the client has given the lock up. Reading its signal would let a frozen process find that out. */
  isLost?: boolean;
  recorded?: RunStatus;
}

/** Requires that no occurrence of a job is dropped, and that none is repeated except as docs/reference/guarantees.md allows. */
export class JobCheck {
  private readonly attempts: Attempt[] = [];
  /** The latest record of each job, and `World.resetMs` when it was written. */
  private readonly records = new Map<string, { readonly record: JobRecord; readonly resetMs: number }>();

  constructor(private readonly world: World) {}

  /** @returns What to call when the work ends, with the statuses that may follow. */
  begin(program: Program, held: HeldLock, { dueAt, attempt, manual }: JobRun): (...statuses: RunStatus[]) => void {
    const { clock, report } = this.world;
    const started: Attempt = { program, held, dueAt: dueAt.toISOString(), startedMs: clock.nowMs };
    report.trace(`${program.name} starts attempt ${attempt} of ${held.name}, due at ${started.dueAt}`);
    const earlier = this.attempts.findLast((each) => each.held.name === held.name && each.dueAt === started.dueAt);
    const met = [
      ['jobResumed', earlier?.recorded === 'interrupted'],
      ['jobRetried', attempt > 1],
      ['jobRepeated', earlier?.end?.statuses.includes('succeeded') === true],
      ['jobCaughtUp', earlier === undefined && program.process.dateMs() - dueAt.getTime() > settledMs],
      ['jobTriggered', manual],
    ] as const;
    for (const [situation] of met.filter(([, isMet]) => isMet)) {
      report.count(situation);
    }
    this.attempts.push(started);
    held.lost.addEventListener('abort', () => (started.isLost = true));
    return (...statuses) => {
      started.end = { atMs: clock.nowMs, statuses };
    };
  }

  onChange(change: Change): void {
    const { report, resetMs } = this.world;
    const name = /^(locks\/\w+)\/job$/.exec(change.key)?.[1];
    if (name === undefined || change.type !== 'put') {
      return;
    }
    const record = change.value as JobRecord;
    const before = this.records.get(name);
    this.records.set(name, { record, resetMs });
    report.trace(`${name} is next due at ${String(record.nextDueAt)}, after ${JSON.stringify(record.run)}`);
    const fault = before?.resetMs === resetMs ? faultOf(before.record, record) : null;
    if (fault !== null) {
      report.violate('job', `${name} ${fault}`);
    }
    if (record.run !== null) {
      this.recordOutcome(name, record.run);
    }
  }

  private recordOutcome(name: string, { status, host, dueAt, error }: RecordedRun): void {
    const attempt = this.attempts.findLast(({ held }) => held.name === name);
    if (status === 'running' || attempt?.program.name !== host || attempt.dueAt !== dueAt) {
      return;
    }
    const isByOther = error?.startsWith('The replica crashed') === true;
    if (!isByOther && attempt.recorded === undefined && attempt.isLost === true) {
      this.world.report.count('jobRecordedAfterLoss');
    }
    attempt.recorded ??= isByOther ? 'running' : status;
  }

  /** Requires that the store has the outcome of each attempt of a replica. Call it when the job has ended there, or at the end. */
  requireOutcomes(program: Program, name: string, hasEnded: boolean): void {
    const { clock, report, resetMs } = this.world;
    const own = this.attempts.filter((each) => each.program === program && each.held.name === name);
    for (const { held, dueAt, startedMs, end, recorded = 'running' } of own) {
      if (end === undefined || end.statuses.includes(recorded) || resetMs >= startedMs) {
        continue;
      }
      const isExcused = hasEnded
        ? held === own.at(-1)?.held && couldNotRecord(program, end.atMs)
        : clock.nowMs - end.atMs < settledMs;
      if (!isExcused && !hasThrownAfterLoss(held, end.statuses) && !wasRefused(program, held, end.atMs)) {
        const expected = end.statuses.join(' or ');
        report.violate('job', `${name} at ${dueAt} is ${recorded} after ${program.name}, not ${expected}`);
      }
    }
  }

  /** Call it at the end. */
  requireCurrent({ process }: Program, name: string): void {
    const { epoch, report } = this.world;
    const items = epoch.itemsAt(`${name}/`);
    const record = items.get(`${name}/job`)?.value as JobRecord | undefined;
    const isOld = (time: string | null | undefined): boolean =>
      !(process.dateMs() - Date.parse(time ?? '') < settledMs);
    const { run = null, nextDueAt } = record ?? {};
    report.count('jobCompared');
    if (isOld(nextDueAt) || (run !== null && unfinished.includes(run.status) && isOld(run.dueAt))) {
      report.violate('job', `${name} is overdue: ${JSON.stringify({ nextDueAt, run })}`);
    } else if (items.has(`${name}/trigger`)) {
      report.violate('job', `${name} has not started the run that was requested`);
    }
  }
}

/** What is wrong if one record follows another. All replicas have the same schedule, and no deadline. */
function faultOf(before: JobRecord, { run, nextDueAt }: JobRecord): string | null {
  if (run !== null && !run.manual && run.dueAt >= String(before.nextDueAt)) {
    return run.status === 'running' && run.attempt === 1 ? null : `does not start the run of ${run.dueAt}`;
  }
  if (String(nextDueAt) > String(before.nextDueAt)) {
    return `drops the run of ${String(before.nextDueAt)}`;
  }
  return before.run === null || mayFollow(before.run, run)
    ? null
    : `goes from ${JSON.stringify(before.run)} to ${JSON.stringify(run)}`;
}

/** Whether a run may follow another while no occurrence becomes due. */
function mayFollow(last: RecordedRun, run: RecordedRun | null): boolean {
  if (run?.dueAt !== last.dueAt) {
    return !unfinished.includes(last.status) && run?.manual === true;
  }
  if (run.status === last.status && run.attempt === last.attempt) {
    return true;
  }
  const isInOrder = run.attempt === last.attempt + Number(last.status === 'retrying') && run.attempt <= attemptsMax;
  return unfinished.includes(last.status) && isInOrder && (run.status !== 'failed' || run.attempt === attemptsMax);
}

/** The next holder counts that attempt as failed. */
function hasThrownAfterLoss(held: HeldLock, statuses: readonly RunStatus[]): boolean {
  return held.lost.aborted && !statuses.includes('succeeded');
}

/** Whether the store had passed the lock on, or the outcome was refused for good or for as long as the lock's TTL. */
function wasRefused({ transport }: Program, { fence, ttlMs }: HeldLock, sinceMs: number): boolean {
  const writes = transport
    .exchangesSince(sinceMs)
    .filter(({ request }) => isRecordWrite(request) && request.path.endsWith(`fence=${fence}`));
  const timesMs = writes.filter(({ status }) => [401, 403, 404].includes(status ?? 0)).map(({ endedMs }) => endedMs);
  return (
    writes.some(({ status, isRefusedForGood }) => status === 412 || isRefusedForGood) ||
    Math.max(...timesMs) - Math.min(...timesMs) >= ttlMs * (1 - driftMax)
  );
}

/** Whether a replica that has shut down had its write refused, or had waited for it as long as for a call. */
function couldNotRecord({ world, transport, timeoutMs }: Program, sinceMs: number): boolean {
  return (
    world.clock.nowMs - sinceMs >= timeoutMs * (1 - driftMax) ||
    transport.exchangesSince(sinceMs).some(({ request, status }) => request.path.startsWith('/txn') && status !== 200)
  );
}
