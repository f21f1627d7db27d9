import { environmentOf, hasVariable, listProcesses } from './process-table.js';
import type { ProcessEntry } from './process-table.js';

/** Starts the name of each marker. Its value is the pid of the raftctl that supervises the job. */
export const markerPrefix = 'RAFTCTL_JOB_';

/** What identifies the processes of a job. Plain data, because the watchdog gets a copy. */
export interface JobProcesses {
  /** The name of an environment variable that only this job has. It identifies processes whose parent has exited. */
  readonly marker: string;
  /** No process of the job has an earlier `startTime`. */
  readonly startTime: number;
  /** The pid of the command while it runs. */
  command?: number;
  /** Set if the job has a session of its own. */
  session?: number;
  /** The result of the last search. */
  known: readonly ProcessEntry[];
}

/** @returns The live processes of the job, oldest first. They stay part of it whatever becomes of their parents. */
export function findProcesses(job: JobProcesses): readonly ProcessEntry[] {
  const known = new Map(job.known.map(({ pid, startTime }) => [pid, startTime]));
  const candidates = listProcesses().filter(({ startTime }) => startTime >= job.startTime);
  const found = new Set(
    candidates.filter(
      ({ pid, session, startTime }) =>
        pid === job.command || session === job.session || known.get(pid) === startTime || hasVariable(pid, job.marker),
    ),
  );
  // The iteration also visits what it adds.
  for (const { pid } of found) {
    candidates.filter(({ parent }) => parent === pid).forEach((child) => found.add(child));
  }
  if (!candidates.some(({ session }) => session === job.session) && job.command === undefined && found.size > 0) {
    // Only daemons are left, so the system may reuse the id of the session.
    job.session = undefined;
  }
  job.known = [...found].sort((a, b) => a.startTime - b.startTime || a.pid - b.pid);
  return job.known;
}

/** Signals parents before their children, so that a script does not go on to its next line. */
export function signalProcesses(job: JobProcesses, signal: 'SIGTERM' | 'SIGKILL'): void {
  const all = findProcesses(job).map(({ pid }) => pid);
  // A nested raftctl passes SIGTERM on, and a second one would kill a job that handles only the first.
  const pids = signal === 'SIGKILL' ? all : all.filter((pid) => !supervisorsOf(pid).some((each) => all.includes(each)));
  // No fork escapes a signal to the group. SIGTERM would arrive twice that way.
  const group = signal === 'SIGKILL' && job.session !== undefined ? -job.session : undefined;
  for (const pid of new Set([group, job.command, ...pids].filter((each) => each !== undefined))) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has exited, or belongs to another user and can only be waited for.
    }
  }
}

/** The pids in the markers of a process, except those that this raftctl inherited: they may have been reused. */
function supervisorsOf(pid: number): number[] {
  return environmentOf(pid).flatMap((entry) => {
    const [name = '', value] = entry.split('=');
    return name.startsWith(markerPrefix) && !(name in process.env) ? [Number(value)] : [];
  });
}
