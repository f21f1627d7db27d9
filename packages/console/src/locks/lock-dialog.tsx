import type { VNode } from 'preact';
import { readLockWithQueue } from '../../../client/src/locking/lock-queue.js';
import { formatCount, formatDuration, unknown } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Poll } from '../session/use-poll.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Facts } from '../ui/figures.js';
import { Loaded, Notice } from '../ui/notice.js';
import { UserText } from '../ui/user-text.js';
import { Holder } from './holder.js';

/** Null: the lock is free. */
type CurrentLock = Awaited<ReturnType<typeof readLockWithQueue>>;

/** Who holds a lock and who waits for it, whoever that is at the moment. */
export function LockDialog({ name, onClose }: Closable & { readonly name: string }): VNode {
  const poll = useLock(name);
  return (
    <Dialog title="Holder and waiters" onClose={onClose}>
      <Facts facts={{ Lock: <UserText text={name} /> }} />
      <Loaded poll={poll}>
        {(lock) => (
          <>
            <CurrentHolder lock={lock} />
            {lock !== null && <Waiters {...lock} />}
          </>
        )}
      </Loaded>
    </Dialog>
  );
}

export function useLock(name: string): Poll<CurrentLock> {
  const { client } = useSession();
  return usePoll((signal) => readLockWithQueue(client, name, { level: 'stale', signal }), [name], 2000);
}

export function CurrentHolder({ lock }: { readonly lock: CurrentLock }): VNode {
  if (lock === null) {
    return <Notice tone="neutral" title="The lock is free" />;
  }
  const facts = {
    'Now held by': <Holder value={lock.value} isWhole />,
    Token: lock.token ?? unknown,
    Fence: lock.fence,
    'Held for': formatDuration(lock.heldMs),
  };
  return <Facts facts={facts} />;
}

function Waiters({ queue, waiters }: NonNullable<CurrentLock>): VNode {
  if (queue.length === 0) {
    return <p class="muted">Nobody is waiting.</p>;
  }
  return (
    <div>
      <p class="muted">Waiters, in the order in which they get the lock:</p>
      <ol class="waiters" aria-label="Waiters" tabIndex={0}>
        {queue.map(({ value, token }) => (
          <li>
            <Holder value={value} /> {token !== null && <span class="muted">token {token}</span>}
          </li>
        ))}
      </ol>
      {waiters > queue.length && <p class="muted">and {formatCount(waiters - queue.length)} more</p>}
    </div>
  );
}
