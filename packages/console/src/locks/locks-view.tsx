import type { VNode } from 'preact';
import type { LockPage, LockStatus } from 'raftdb-client';
import { KeyLink } from '../keys/key-link.js';
import { formatCount, formatDuration } from '../lib/format.js';
import { queryOf } from '../lib/route.js';
import { visibleText } from '../lib/visible-text.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { RowButton } from '../ui/dialog-host.js';
import { Remaining } from '../ui/figures.js';
import { Empty, Loaded } from '../ui/notice.js';
import { PrefixView } from '../ui/prefix-view.js';
import { Pager, rowsPerPage, Table, usePages } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';
import { abridged, Holder } from './holder.js';
import { LeaseButton } from './lease-dialog.js';
import { LockDialog } from './lock-dialog.js';
import { holderKeyOf, TakeAwayDialog } from './take-away-dialog.js';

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
            <LockTable locks={locks} onTaken={poll.refresh} />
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

function LockTable({
  locks,
  onTaken,
}: {
  readonly locks: readonly LockStatus[];
  readonly onTaken: () => Promise<void>;
}): VNode {
  const { permissions } = useSession();
  const Actions = (lock: LockStatus): VNode | false =>
    permissions.canWrite(holderKeyOf(lock)) && (
      <RowButton
        class="link danger"
        dialog={(close) => <TakeAwayDialog lock={lock} onTaken={onTaken} onClose={close} />}
      >
        Take away<span class="visually-hidden"> {visibleText(lock.name, 'name')}</span>
      </RowButton>
    );
  return (
    <div class="locks">
      <Table
        label="Locks"
        rows={locks}
        keyOf={({ name }) => name}
        columns={{ Lock, Holder: HeldBy, Lease, Waiting, Actions }}
      />
    </div>
  );
}

function Lock(lock: LockStatus): VNode {
  return (
    <>
      <KeyLink name={holderKeyOf(lock)} text={abridged(lock.name)} />
      <div class="muted">fence {lock.fence}</div>
    </>
  );
}

function HeldBy({ value, token, heldMs }: LockStatus): VNode {
  const notes = [token !== null && `token ${token}`, heldMs !== null && `held for ${formatDuration(heldMs)}`];
  return (
    <>
      <Holder value={value} />
      <div class="muted">{notes.filter((note) => note !== false).join(' · ')}</div>
    </>
  );
}

function Lease(lock: LockStatus): VNode {
  return (
    <>
      <LeaseButton lease={lock.lease} />
      <Remaining {...lock} />
    </>
  );
}

function Waiting({ name, waiters }: LockStatus): VNode {
  return (
    <RowButton dialog={(close) => <LockDialog name={name} onClose={close} />}>
      <span class={waiters > 0 ? 'badge warning' : 'badge neutral'}>{formatCount(waiters)}</span> Show
      <span class="visually-hidden"> the holder and waiters of {visibleText(name, 'name')}</span>
    </RowButton>
  );
}
