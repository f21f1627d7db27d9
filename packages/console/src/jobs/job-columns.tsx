import type { VNode } from 'preact';
import type { JobStatus, RunStatus } from 'raftdb-client';
import { formatDuration, formatTime } from '../lib/format.js';
import { hrefOf } from '../lib/route.js';
import { UserText } from '../ui/user-text.js';

export const jobColumns = { Job, 'Last run': LastRun, 'Next run': NextRun };

const tones: Readonly<Record<RunStatus, string>> = {
  running: 'accent',
  succeeded: 'good',
  retrying: 'warning',
  interrupted: 'warning',
  failed: 'critical',
  missed: 'critical',
};

function Job({ name, cron, timeZone }: JobStatus): VNode {
  return (
    <>
      <a class="clipped" href={hrefOf('keys', { key: `${name}/job` })}>
        <UserText text={name} />
      </a>
      <span class="clipped muted">{cron !== null && <UserText kind="text" text={`${cron} ${timeZone ?? ''}`} />}</span>
    </>
  );
}

function LastRun({ run, nextDueAt }: JobStatus): VNode | false {
  if (run === null) {
    return nextDueAt !== null && <span class="badge neutral">not run yet</span>;
  }
  const { status, dueAt, startedAt, endedAt, attempt, manual, host, error } = run;
  const notes = [
    formatTime(dueAt),
    manual && 'manual',
    attempt > 1 && `attempt ${attempt}`,
    startedAt !== null && endedAt !== null && `took ${formatDuration(Date.parse(endedAt) - Date.parse(startedAt))}`,
  ];
  return (
    <>
      <span class={`badge ${tones[status]}`}>{status}</span> {notes.filter((note) => note !== false).join(' · ')}
      {host !== null && <Replica label="on" name={host} />}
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
    <span class="clipped muted">
      {label} <UserText kind="text" text={name} />
    </span>
  );
}
