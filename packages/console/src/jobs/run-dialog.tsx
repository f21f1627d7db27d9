import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { JobStatus } from 'raftdb-client';
import { readJob } from '../../../client/src/jobs/job-status.js';
import { noReplicaText, unfinishedRunText } from '../../../client/src/jobs/job-texts.js';
import { RunRequest, unfinishedRunOf } from '../../../client/src/jobs/run-request.js';
import type { RunRequestResult } from '../../../client/src/jobs/run-request.js';
import { formatTime } from '../lib/format.js';
import { visibleText } from '../lib/visible-text.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { RowButton } from '../ui/dialog-host.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Checkbox } from '../ui/fields.js';
import { Facts } from '../ui/figures.js';
import { Loaded, Notice } from '../ui/notice.js';
import { UserText } from '../ui/user-text.js';
import { LastRun } from './job-columns.js';

interface RunProps {
  readonly name: string;
  readonly onRequested: () => Promise<void>;
}

/** What a request would do. Without a label, there is nothing to request. */
interface Outlook {
  readonly message: VNode;
  readonly label?: string;
  /** The run would follow an unfinished one. */
  readonly isAdditional?: true;
}

const refusals: Readonly<Record<Exclude<RunRequestResult['kind'], 'requested'>, string>> = {
  unfinished: 'Nothing was requested, because another run came first.',
  changed: 'The request was not repeated, because the job has changed meanwhile. Check its last run.',
  missing: 'Nothing was requested.',
};

export function RunButton(props: RunProps): VNode {
  return (
    <RowButton dialog={(close) => <RunDialog {...props} onClose={close} />}>
      Run<span class="visually-hidden"> {visibleText(props.name, 'name')}</span>
    </RowButton>
  );
}

/** Follows the job. An additional run needs a checkbox, because a button could change its meaning just before a click. */
function RunDialog({ name, onRequested, onClose }: RunProps & Closable): VNode {
  const { client } = useSession();
  const poll = usePoll((signal) => readJob(client, name, { level: 'stale', signal }), [name], 2000);
  const request = useMemo(() => new RunRequest(client, name), [client, name]);
  const [addsRun, setAddsRun] = useState(false);
  const run = async (): Promise<void> => {
    try {
      const { kind } = await request.send({ addsRun });
      if (kind !== 'requested') {
        throw new Error(refusals[kind]);
      }
    } catch (error) {
      await poll.refresh();
      throw error;
    }
    onClose();
    await onRequested();
  };
  const { data: job } = poll;
  const { message, label, isAdditional } = job === undefined ? {} : outlookOf(job, request);
  const submit = label === undefined ? {} : { submit: { label, isDisabled: isAdditional === true && !addsRun, run } };
  return (
    <Dialog title="Run job" {...submit} onClose={onClose}>
      <Facts facts={{ Job: <UserText text={name} /> }} />
      {job?.run && <Facts facts={{ 'Last run': <LastRun {...job} /> }} />}
      <Loaded poll={poll}>{() => message}</Loaded>
      {isAdditional && (
        <Checkbox checked={addsRun} onChecked={setAddsRun}>
          Run the job once more after that run
        </Checkbox>
      )}
    </Dialog>
  );
}

function outlookOf(job: JobStatus | null, request: RunRequest): Outlook {
  if (job === null) {
    return { message: <Notice tone="neutral" title="The job no longer exists" /> };
  }
  if (request.isUnconfirmed) {
    return { label: 'Repeat request', message: <p>Repeating the request is safe: it cannot start a second run.</p> };
  }
  const wait = job.holder === null && noReplicaText;
  if (job.triggered) {
    const text = wait || 'It starts as soon as the job has no unfinished run.';
    return {
      message: (
        <Notice tone="neutral" title="A manual run has already been requested">
          {text}
        </Notice>
      ),
    };
  }
  const unfinished = unfinishedRunOf(job);
  if (unfinished !== null) {
    const message = (
      <Notice tone="warning" title="The job cannot run now">
        {unfinishedRunText(unfinished, formatTime)} {wait}
      </Notice>
    );
    return { label: 'Queue another run', isAdditional: true, message };
  }
  const message = <p>{wait || 'A replica starts the job within seconds.'} The scheduled runs still take place.</p>;
  return { label: wait === false ? 'Run now' : 'Request run', message };
}
