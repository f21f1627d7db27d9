import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { plural } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Empty, Loaded, Notice } from '../ui/notice.js';
import { UserText } from '../ui/user-text.js';

export function FolderPanel({
  prefix,
  onFilter,
}: {
  readonly prefix: string;
  readonly onFilter: (prefix: string) => void;
}): VNode {
  const { client, permissions } = useSession();
  const [deleted, setDeleted] = useState<number | null>(null);
  const canList = permissions.canList(prefix);
  const poll = usePoll(
    async (signal) => (canList ? client.count(prefix, { level: 'stale', signal }) : null),
    [canList],
    4000,
  );
  // Without its slash, a prefix would also match the names that merely begin alike.
  const canDelete = prefix.endsWith('/') && permissions.canWritePrefix(prefix);
  const onDeleted = (count: number): void => {
    setDeleted(count);
    void poll.refresh();
  };
  return (
    <>
      {deleted !== null && <Notice tone="good" title={`Deleted ${plural(deleted, 'key')}`} />}
      <Loaded poll={poll}>
        {(count) => (
          <Empty icon="keys" title={count === null ? 'The tree shows what your token can read' : plural(count, 'key')}>
            {count === 0
              ? 'Keys appear as soon as they are written. A slash in a name makes a folder.'
              : 'Select a key to see its value and history.'}
          </Empty>
        )}
      </Loaded>
      {prefix !== '' && (
        <div class="row center">
          <button
            onClick={() => {
              onFilter(prefix);
            }}
          >
            Filter by this folder
          </button>
          {canDelete && (
            <DialogButton
              class="danger"
              dialog={(close) => <DeleteFolderDialog prefix={prefix} onDeleted={onDeleted} onClose={close} />}
            >
              Delete folder
            </DialogButton>
          )}
        </div>
      )}
    </>
  );
}

function DeleteFolderDialog({
  prefix,
  onDeleted,
  onClose,
}: Closable & { readonly prefix: string; readonly onDeleted: (count: number) => void }): VNode {
  const { client } = useSession();
  const poll = usePoll((signal) => client.count(prefix, { level: 'consistent', signal }), [], 1000);
  const run = async (): Promise<void> => {
    onDeleted((await client.deletePrefix(prefix)).deleted);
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
            one atomic step. Locks in the folder are broken.
          </p>
        )}
      </Loaded>
    </Dialog>
  );
}
