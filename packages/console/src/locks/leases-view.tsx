import type { VNode } from 'preact';
import type { LeasePage } from 'raftdb-client';
import { formatCount, unknown } from '../lib/format.js';
import { queryOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Remaining } from '../ui/figures.js';
import { Empty, Loaded } from '../ui/notice.js';
import { Pager, rowsPerPage, Table, usePages } from '../ui/table.js';
import { LeaseButton } from './lease-dialog.js';

export function LeasesView(): VNode {
  const { client } = useSession();
  const pages = usePages<string>();
  const path = `/lease${queryOf({ after: pages.cursor, limit: rowsPerPage, level: 'stale' })}`;
  const poll = usePoll((signal) => client.request<LeasePage>('GET', path, { signal }), [path], 2000);
  return (
    <>
      <h1>Leases</h1>
      <section class="card">
        <Loaded poll={poll}>
          {({ leases }) =>
            leases.length === 0 ? (
              <Empty icon="leases" title={pages.cursor === undefined ? 'No leases' : 'No more leases'}>
                A lease keeps keys and locks alive for as long as a client renews it.
              </Empty>
            ) : (
              <Table
                label="Leases"
                rows={leases}
                keyOf={({ lease }) => lease}
                columns={{
                  Lease: ({ lease }) => <LeaseButton lease={lease} />,
                  Token: ({ token }) => token ?? unknown,
                  Keys: ({ keyCount }) => formatCount(keyCount),
                  'Expires in': (lease) => <Remaining {...lease} />,
                }}
              />
            )
          }
        </Loaded>
        <Pager pages={pages} next={poll.data?.next ?? null} />
      </section>
    </>
  );
}
