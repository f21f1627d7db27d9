import type { VNode } from 'preact';
import type { JobStatus } from 'raftdb-client';
import { recordSuffix } from '../../../client/src/jobs/job-record.js';
import { lostRunText, notesOn, runStateOf } from '../../../client/src/jobs/job-texts.js';
import type { RunState } from '../../../client/src/jobs/job-texts.js';
import { KeyLink } from '../keys/key-link.js';
import { formatDuration, formatTime } from '../lib/format.js';
import { abridged } from '../locks/holder.js';
import { UserText } from '../ui/user-text.js';

export const jobColumns = { Job, 'Last run': LastRun, 'Next run': NextRun };

const tones: Readonly<Record<RunState, string>> = {
  'not run yet': 'neutral',
  running: 'accent',
  succeeded: 'good',
  retrying: 'warning',
  interrupted: 'warning',
  failed: 'critical',
  missed: 'critical',
  lost: 'critical',
};

function Job({ name, cron, timeZone }: JobStatus): VNode {
  return (
    <>
      <KeyLink name={name + recordSuffix} text={abridged(name)} />
      <span class="clipped muted">{cron !== null && <UserText kind="text" text={`${cron} ${timeZone ?? ''}`} />}</span>
    </>
  );
}

export function LastRun(job: JobStatus): VNode | false {
  const state = runStateOf(job);
  const badge = <span class={`badge ${tones[state]}`}>{state}</span>;
  if (job.run === null) {
    return job.nextDueAt !== null && badge;
  }
  const { dueAt, startedAt, endedAt, host, error } = job.run;
  const notes = [
    formatTime(dueAt),
    ...notesOn(job.run, formatTime),
    startedAt !== null && endedAt !== null && `took ${formatDuration(Date.parse(endedAt) - Date.parse(startedAt))}`,
  ];
  return (
    <>
      {badge} {notes.filter((note) => note !== false).join(' · ')}
      {host !== null && <Replica label="on" name={host} />}
      {job.lost && <div class="job-error">{lostRunText}</div>}
      {error !== null && (
        <div class="job-error">
          {error.split(/\r?\n/).map((line) => (
            <div>
              <UserText kind="text" text={line} />
            </div>
          ))}
        </div>
      )}
    </>
  );
}

function NextRun({ nextDueAt, holder, overdue, triggered }: JobStatus): VNode {
  if (nextDueAt === null) {
    return <span class="badge critical">invalid record</span>;
  }
  return (
    <>
      {formatTime(nextDueAt)} {overdue && <span class="badge critical">overdue</span>}{' '}
      {triggered && <span class="badge accent">run requested</span>}
      {holder === null ? <div class="muted">No replica holds the job</div> : <Replica label="held by" name={holder} />}
    </>
  );
}

function Replica({ label, name }: { readonly label: string; readonly name: string }): VNode {
  return (
    <div class="muted">
      {label} <UserText kind="text" text={abridged(name)} />
    </div>
  );
}
