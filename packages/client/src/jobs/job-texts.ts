/** What raftctl and the console say about a job. */
import type { RecordedRun, RunStatus } from './job-record.js';
import type { JobStatus } from './job-status.js';
import type { UnfinishedRun } from './run-request.js';

export type RunState = RunStatus | 'lost' | 'not run yet';

/** Formats a time in ISO 8601 for display. */
type TimeFormat = (time: string) => string;

export const lostRunText = 'Its replica crashed or lost the lock, and no other one has taken over.';
export const noReplicaText = 'No replica holds the job, so the run waits until one does.';

export function runStateOf({ run, lost }: JobStatus): RunState {
  return lost ? 'lost' : (run?.status ?? 'not run yet');
}

export function notesOn({ attempt, manual, retryAt }: RecordedRun, format: TimeFormat): string[] {
  const notes = [
    attempt > 1 && `attempt ${attempt}`,
    manual && 'manual',
    retryAt !== null && `retry due ${format(retryAt)}`,
  ];
  return notes.filter((note) => note !== false);
}

/** What an operator must know before requesting a manual run. */
export function unfinishedRunText(unfinished: UnfinishedRun, format: TimeFormat): string {
  return `${causeOf(unfinished, format)} A manual run starts only after that run has finished, so the job then runs once more.`;
}

function causeOf(unfinished: UnfinishedRun, format: TimeFormat): string {
  switch (unfinished.state) {
    case 'running':
      return 'A run is in progress.';
    case 'lost':
      return 'The last run is lost, and the next replica retries it if it has attempts left.';
    case 'interrupted':
      return 'The last run was interrupted, and the next replica repeats it.';
    case 'retrying':
      return unfinished.retryAt === null
        ? 'The last run waits for a retry, unless its deadline or the next scheduled run comes first.'
        : `The last run waits for a retry, which is due ${format(unfinished.retryAt)}.`;
    case 'due':
      return `A scheduled run has been due since ${format(unfinished.dueAt)}.`;
  }
}
