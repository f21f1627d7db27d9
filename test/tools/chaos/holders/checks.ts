import type { Finding } from '../workload/observation.js';
import { usages } from './reports.js';
import type { PeriodicCall, Report, Work } from './reports.js';
import { periodMs, timeoutMs } from './settings.js';

/** Two pieces of work under one lock never run at the same time unless one of them was told to stop. */
export function checkOverlaps(reports: readonly Report[]): Finding[] {
  const findings: Finding[] = [];
  const longest = new Map<string, TrustedWork>();
  for (const work of reports.filter(isTrusted).sort((left, right) => left.startMs - right.startMs)) {
    const earlier = longest.get(work.lock);
    if (earlier !== undefined && work.startMs < earlier.trustedUntilMs) {
      findings.push({ check: 'two holders', text: `${work.lock}: ${describe(earlier)} and ${describe(work)}` });
    }
    if (earlier === undefined || work.trustedUntilMs > earlier.trustedUntilMs) {
      longest.set(work.lock, work);
    }
  }
  return findings;
}

/** Turns of its event loop in which a raftctl that was starved must have killed its job. */
const beatsToKill = 2;

/**
 * No job takes a step after a job with a higher fence has taken one. Only a raftctl that has not had the processor since
 * then is excused.
 *
 * @param journal - Lines `step JOB FENCE` of the jobs, and `beat JOB` and `exit JOB` of their raftctl, in real-time order.
 */
export function checkJobs(journal: readonly string[]): Finding[] {
  const findings = new Map<string, Finding>();
  const jobs = new Map<string, { fence: number; lateBeats: number }>();
  let holder = { name: '', fence: 0 };
  for (const [index, line] of journal.entries()) {
    const [event, name = '', fence] = line.split(' ');
    const job = jobs.get(name) ?? { fence: Infinity, lateBeats: 0 };
    jobs.set(name, job);
    if (event === 'exit') {
      job.lateBeats = Infinity;
    } else if (event === 'beat' && job.fence < holder.fence) {
      job.lateBeats += 1;
    } else if (event === 'step') {
      job.fence = Number(fence);
      if (job.fence >= holder.fence) {
        holder = { name, fence: job.fence };
      } else if (job.lateBeats >= beatsToKill) {
        const text = `${name} (fence ${job.fence}) ran beside ${holder.name} (fence ${holder.fence}): jobs.txt:${index + 1}`;
        findings.set(name, { check: 'two jobs', text });
      }
    }
  }
  return [...findings.values()];
}

/** A candidate stands until it is withdrawn. Only its very first request may fail, as it would with a wrong address. */
export function checkCandidates(reports: readonly Report[]): Finding[] {
  return reports
    .filter((report) => report.kind === 'resignation')
    .filter(({ hasLed, stoodMs }) => hasLed || stoodMs > 1.5 * timeoutMs)
    .map(({ app, hasLed, stoodMs, reason }) => ({
      check: 'candidate quit',
      text: `${app}, a ${hasLed ? 'former leader' : 'standby'}, after ${stoodMs} ms: ${reason}`,
    }));
}

/**
 * A call that resolves has reached the store. It may leave the job out only for a run of its own period or a later one,
 * and no two calls of one period both run it and resolve.
 */
export function checkPeriods(reports: readonly Report[]): Finding[] {
  const calls = reports.filter((report) => report.kind === 'call');
  const resolved = calls.filter(({ isResolved }) => isResolved);
  const skipped = resolved.filter((call) => call.ranMs === null && !calls.some((run) => covers(run, call)));
  const runs = resolved.filter(({ ranMs }) => ranMs !== null);
  const repeated = runs.filter((run) => runs.some((first) => repeats(run, first)));
  const textOf = ({ app, calledMs }: PeriodicCall): string => `the call of ${app} at ${Math.round(calledMs[0])} ms`;
  return [
    ...skipped.map((call) => ({ check: 'period skipped', text: textOf(call) })),
    ...repeated.map((call) => ({ check: 'period run twice', text: textOf(call) })),
  ];
}

/** The usages that have done no work since a moment. A run waits for all of them, so an idle one cannot pass. */
export function idleUsages(reports: readonly Report[], sinceMs: number): string[] {
  const recent = reports.filter(isTrusted).filter(({ startMs }) => startMs > sinceMs);
  return usages.filter((usage) => !recent.some((work) => work.usage === usage));
}

type TrustedWork = Work & { readonly trustedUntilMs: number };

function isTrusted(report: Report): report is TrustedWork {
  return report.kind === 'work' && report.trustedUntilMs !== null;
}

function describe({ usage, app, fence, startMs, trustedUntilMs }: TrustedWork): string {
  return `${usage} of ${app} (fence ${fence}, ${Math.round(startMs)} to ${Math.round(trustedUntilMs)} ms)`;
}

/** The client counts whole milliseconds. */
const roundingMs = 2;

/** A run that is whole periods late belongs to the one in which it began. One that was rejected counts too: its mark may have been written. */
function covers(run: PeriodicCall, call: PeriodicCall): boolean {
  if (run.ranMs === null || run.ranMs > call.endMs) {
    return false;
  }
  const periodsLate = Math.floor((run.ranMs - run.calledMs[0] + roundingMs) / periodMs);
  return call.calledMs[0] - run.calledMs[1] < (periodsLate + 0.95) * periodMs;
}

function repeats(run: PeriodicCall, first: PeriodicCall): boolean {
  const calledMs = [...run.calledMs, ...first.calledMs];
  return (first.ranMs ?? 0) < (run.ranMs ?? 0) && Math.max(...calledMs) - Math.min(...calledMs) < periodMs / 2;
}
