import type { VNode } from 'preact';
import { exactJson } from 'raftdb-client';
import type { LockPage, LockStatus } from 'raftdb-client';
import { formatCount, formatDuration, unknown } from '../lib/format.js';
import { hrefOf, queryOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Remaining } from '../ui/figures.js';
import { Empty, Loaded } from '../ui/notice.js';
import { PrefixView } from '../ui/prefix-view.js';
import { Pager, rowsPerPage, Table, usePages } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';
import { LeaseButton } from './lease-dialog.js';

export function LocksView(): VNode {
  return (
    <PrefixView title="Locks" icon="locks">
      {(prefix) => <Locks key={prefix} prefix={prefix} />}
    </PrefixView>
  );
}

function Locks({ prefix }: { readonly prefix: string }): VNode {
  const { client } = useSession();
  const pages = usePages<string>();
  const path = `/lock${queryOf({ prefix, after: pages.cursor, limit: rowsPerPage, level: 'stale' })}`;
  const poll = usePoll((signal) => client.request<LockPage>('GET', path, { signal }), [path], 2000);
  return (
    <>
      <Loaded poll={poll}>
        {({ locks, next }) =>
          locks.length > 0 ? (
            <LockTable locks={locks} />
          ) : (
            <Empty
              icon="locks"
              title={next === null && pages.cursor === undefined ? 'No locks are held' : 'No locks on this page'}
            >
              A lock
              {prefix !== '' && (
                <>
                  {' '}
                  under <UserText text={prefix} />
                </>
              )}{' '}
              appears here while a client or <code>raftctl lock</code> holds it.
            </Empty>
          )
        }
      </Loaded>
      <Pager pages={pages} next={poll.data?.next ?? null} />
    </>
  );
}

function LockTable({ locks }: { readonly locks: readonly LockStatus[] }): VNode {
  return (
    <Table
      label="Locks"
      rows={locks}
      keyOf={({ name }) => name}
      columns={{
        Lock: ({ name, lease }) => (
          <a class="clipped" href={hrefOf('keys', { key: `${name}/${lease}` })}>
            <UserText text={name} />
          </a>
        ),
        Holder: ({ value }) =>
          value === null ? (
            <span class="muted" title="A client names itself with the lock's value option.">
              Unnamed
            </span>
          ) : (
            <span class="clipped">
              <UserText kind="text" text={exactJson.stringify(value).replace(/\s*\n\s*/g, ' ')} />
            </span>
          ),
        Token: ({ token }) => token ?? unknown,
        'Held for': ({ heldMs }) => formatDuration(heldMs),
        'Expires in': (lock) => <Remaining {...lock} />,
        Waiting: ({ waiters }) => (
          <span class={waiters > 0 ? 'badge warning' : 'badge neutral'}>{formatCount(waiters)}</span>
        ),
        Fence: ({ fence }) => fence,
        Lease: ({ lease }) => <LeaseButton lease={lease} />,
      }}
    />
  );
}
