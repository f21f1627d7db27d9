import type { VNode } from 'preact';
import { listJobs } from 'raftdb-client';
import type { JobStatus } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Empty, Loaded } from '../ui/notice.js';
import { PrefixView } from '../ui/prefix-view.js';
import { PagedTable } from '../ui/table.js';
import { jobColumns } from './job-columns.js';
import { RunButton } from './run-dialog.js';

const defaultPrefix = 'jobs/';

/** Each poll reads the names of all keys with the prefix. */
const keysMax = 10_000;

export function JobsView(): VNode {
  // The token of an application with a namespace has its jobs under that.
  const isReadable = useSession().permissions.scope(defaultPrefix).prefixes.length > 0;
  return (
    <PrefixView title="Jobs" icon="jobs" initialFilter={isReadable ? defaultPrefix : ''}>
      {(prefix) => <Jobs key={prefix} prefix={prefix} />}
    </PrefixView>
  );
}

function Jobs({ prefix }: { readonly prefix: string }): VNode {
  const { client, permissions } = useSession();
  const poll = usePoll((signal) => listJobs(client, prefix, { level: 'stale', keysMax, signal }), [prefix], 2000);
  const Actions = ({ name }: JobStatus): VNode | false =>
    permissions.canWrite(`${name}/trigger`) && <RunButton name={name} onRequested={poll.refresh} />;
  return (
    <Loaded poll={poll}>
      {(jobs) =>
        jobs.length === 0 ? (
          <Empty icon="jobs" title="No jobs">
            A job appears here once an application has scheduled it with <code>@Job</code> or <code>schedule()</code>.
            If the application uses a namespace, begin the prefix with that.
          </Empty>
        ) : (
          <div class="jobs">
            <PagedTable label="Jobs" rows={jobs} keyOf={({ name }) => name} columns={{ ...jobColumns, Actions }} />
          </div>
        )
      }
    </Loaded>
  );
}
