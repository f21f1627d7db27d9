import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { JobStatus } from 'raftdb-client';
import { defaultJobPrefix } from '../../../client/src/jobs/job-list.js';
import { triggerSuffix } from '../../../client/src/jobs/job-record.js';
import { readJob } from '../../../client/src/jobs/job-status.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Empty, Loaded } from '../ui/notice.js';
import { PrefixView } from '../ui/prefix-view.js';
import { Pager, rowsPerPage, Table, usePages } from '../ui/table.js';
import { jobColumns } from './job-columns.js';
import { JobSearch } from './job-search.js';
import { RunButton } from './run-dialog.js';

interface JobPage {
  readonly jobs: readonly JobStatus[];
  readonly next: number | null;
}

export function JobsView(): VNode {
  // The token of an application with a namespace has its jobs under that.
  const isReadable = useSession().permissions.scope(defaultJobPrefix).prefixes.length > 0;
  return (
    <PrefixView title="Jobs" icon="jobs" initialFilter={isReadable ? defaultJobPrefix : ''}>
      {(prefix) => <Jobs key={prefix} prefix={prefix} />}
    </PrefixView>
  );
}

function Jobs({ prefix }: { readonly prefix: string }): VNode {
  const { client, permissions } = useSession();
  const search = useMemo(() => new JobSearch(client, prefix), [client, prefix]);
  const pages = usePages<number>();
  const load = async (signal: AbortSignal): Promise<JobPage> => {
    const names = await search.read(signal);
    const until = (pages.cursor ?? 0) + rowsPerPage;
    const reads = names.slice(pages.cursor, until).map((name) => readJob(client, name, { level: 'stale', signal }));
    return {
      jobs: (await Promise.all(reads)).filter((job) => job !== null),
      next: until < names.length ? until : null,
    };
  };
  const poll = usePoll(load, [search, pages.cursor], 2000);
  const Actions = ({ name }: JobStatus): VNode | false =>
    permissions.canWrite(name + triggerSuffix) && <RunButton name={name} onRequested={poll.refresh} />;
  return (
    <>
      <Loaded poll={poll}>
        {({ jobs }) =>
          jobs.length === 0 ? (
            <Empty icon="jobs" title={pages.cursor === undefined ? 'No jobs' : 'No more jobs'}>
              A job appears here once an application has scheduled it with <code>@Job</code> or <code>schedule()</code>.
              If the application uses a namespace, begin the prefix with that.
            </Empty>
          ) : (
            <div class="jobs">
              <Table label="Jobs" rows={jobs} keyOf={({ name }) => name} columns={{ ...jobColumns, Actions }} />
            </div>
          )
        }
      </Loaded>
      {search.isSlow && (
        <p class="muted footnote">
          This prefix has many keys, so a new job can take a while to appear. Reload to search them all now.
        </p>
      )}
      <Pager pages={pages} next={poll.data?.next ?? null} />
    </>
  );
}
