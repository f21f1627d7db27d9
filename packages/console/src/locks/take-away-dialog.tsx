import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { LockStatus } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Facts } from '../ui/figures.js';
import { ErrorNotice, Loaded, Notice } from '../ui/notice.js';
import { UserText } from '../ui/user-text.js';
import { Holder } from './holder.js';
import { CurrentHolder, useLock } from './lock-dialog.js';

interface TakeAwayProps extends Closable {
  /** The holder that the user has chosen. */
  readonly lock: LockStatus;
  readonly onTaken: () => Promise<void>;
}

export function holderKeyOf({ name, lease }: LockStatus): string {
  return `${name}/${lease}`;
}

/** Deletes the holder's key, as `raftctl del` does. Unlike a release, that leaves the lease and its other keys. */
export function TakeAwayDialog({ lock, onTaken, onClose }: TakeAwayProps): VNode {
  const { client } = useSession();
  const { name, fence, value } = lock;
  const poll = useLock(name);
  const [isTaken, setTaken] = useState<boolean>();
  const run = async (): Promise<void> => {
    // The key alone does not identify the holder, because its lease can acquire the lock again.
    const { succeeded } = await client.txn({
      if: [{ lock: name, fence }],
      then: [{ op: 'delete', key: holderKeyOf(lock) }],
    });
    setTaken(succeeded);
    await Promise.all([poll.refresh(), onTaken()]);
  };
  const { data: current } = poll;
  if (isTaken !== undefined || (current !== undefined && current?.fence !== fence)) {
    return (
      <Dialog title="Take lock away" onClose={onClose}>
        <Notice
          tone={isTaken === true ? 'good' : 'neutral'}
          title={isTaken === true ? 'The lock was taken away' : 'That holder no longer has the lock'}
        >
          <UserText text={name} /> was held by <Holder value={value} /> with fence {fence}.
        </Notice>
        <Loaded poll={poll}>{(now) => now?.fence !== fence && <CurrentHolder lock={now} />}</Loaded>
      </Dialog>
    );
  }
  const [next] = current?.queue ?? [];
  return (
    <Dialog title="Take lock away" submit={{ label: 'Take away', isDestructive: true, run }} onClose={onClose}>
      <Facts facts={{ Lock: <UserText text={name} />, 'Take from': <Holder value={value} />, Fence: fence }} />
      <ErrorNotice error={poll.error} />
      <Notice tone="warning" title="The holder may still be working">
        It finds out only at its next renewal or fenced write, so stop its process first if you can.{' '}
        {next === undefined ? (
          'Another client can acquire the lock at once.'
        ) : (
          <>
            The first waiter, <Holder value={next.value} />, gets the lock at once.
          </>
        )}
      </Notice>
    </Dialog>
  );
}
