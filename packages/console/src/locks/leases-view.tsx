import type { VNode } from 'preact';
import type { LeasePage, ListedLease } from 'raftdb-client';
import { KeyLink } from '../keys/key-link.js';
import { formatCount, unknown } from '../lib/format.js';
import { queryOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Remaining } from '../ui/figures.js';
import { Empty, Loaded } from '../ui/notice.js';
import { Pager, rowsPerPage, Table, usePages } from '../ui/table.js';
import { abridged } from './holder.js';
import { LeaseButton, readLease } from './lease-dialog.js';

/** The API returns all keys of a lease at once, so the list does not ask for those of a larger one. */
const readKeysMax = 100;
const shownKeysMax = 3;

export function LeasesView(): VNode {
  const { client } = useSession();
  const pages = usePages<string>();
  const path = `/lease${queryOf({ after: pages.cursor, limit: rowsPerPage, level: 'stale' })}`;
  const poll = usePoll((signal) => client.request<LeasePage>('GET', path, { signal }), [path], 2000);
  return (
    <>
      <h1>Leases</h1>
      <section class="card leases">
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
                  Holds: (lease) => <Holdings {...lease} />,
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

/** The first keys of a lease. If they cannot be read, its row still has their number and its dialog the reason. */
function Holdings({ lease, keyCount }: ListedLease): VNode {
  const { client } = useSession();
  const load = async (signal: AbortSignal): Promise<readonly string[]> =>
    keyCount === 0 || keyCount > readKeysMax ? [] : ((await readLease(client, lease, signal))?.keys ?? []);
  const { data: keys = [] } = usePoll(load, [keyCount], 30_000);
  return (
    <>
      {keys.slice(0, shownKeysMax).map((key) => (
        <div key={key}>
          <KeyLink name={key} text={abridged(key)} />
        </div>
      ))}
      {keys.length > shownKeysMax && <span class="muted">and {keys.length - shownKeysMax} more</span>}
      {keyCount > readKeysMax && <span class="muted">Open the lease to list its keys</span>}
    </>
  );
}
