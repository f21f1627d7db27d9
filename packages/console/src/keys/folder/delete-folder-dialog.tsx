import type { VNode } from 'preact';
import type { Deleted } from 'raftdb-client';
import { plural } from '../../lib/format.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { Loaded } from '../../ui/notice.js';
import { UserText } from '../../ui/user-text.js';

export function DeleteFolderDialog({
  prefix,
  onDeleted,
  onClose,
}: Closable & { readonly prefix: string; readonly onDeleted: (result: Deleted) => void }): VNode {
  const { client } = useSession();
  const poll = usePoll((signal) => client.count(prefix, { level: 'consistent', signal }), [], 1000);
  const run = async (): Promise<void> => {
    onDeleted(await client.deletePrefix(prefix));
    onClose();
  };
  const label = poll.data === undefined ? 'Delete' : `Delete ${plural(poll.data, 'key')}`;
  return (
    <Dialog
      title="Delete folder"
      submit={{ label, isDestructive: true, isDisabled: !poll.isCurrent || poll.data === 0, run }}
      onClose={onClose}
    >
      <Loaded poll={poll}>
        {(count) => (
          <p>
            This deletes <strong>{plural(count, 'key')}</strong> in <UserText text={prefix} /> and its subfolders, in
            one atomic step. Locks in the folder are broken. The values stay in the history, from which an admin can
            erase them.
          </p>
        )}
      </Loaded>
    </Dialog>
  );
}
