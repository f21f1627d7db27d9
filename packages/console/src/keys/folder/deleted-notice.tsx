import type { VNode } from 'preact';
import { hasCode } from 'raftdb-client';
import type { Deleted } from 'raftdb-client';
import { rollbackCommand, treeKeysMax } from '../../../../../src/shared/protocol/rollback.js';
import { plural } from '../../lib/format.js';
import { endpoint } from '../../session/connection.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { RowButton } from '../../ui/dialog-host.js';
import { Notice } from '../../ui/notice.js';
import { RestoreDialog } from '../deleted/restore-dialog.js';

interface NoticeProps {
  readonly prefix: string;
  readonly result: Deleted;
  readonly onRestored: () => void;
}

/** Reports the deletion of a folder, and how to undo it for as long as the history allows that. */
export function DeletedNotice({ prefix, result, onRestored }: NoticeProps): VNode {
  const { client } = useSession();
  const revision = result.revision - 1;
  const { error } = usePoll(
    (signal) => client.page(prefix, { revision, pageSize: 1, keysOnly: true, signal }),
    [],
    30_000,
  );
  // A rollback skips erased keys.
  const undo =
    hasCode(error, 'REVISION_GONE') && error.details.erasedKey === undefined ? (
      <>
        The history no longer has them. To restore them from a backup, run{' '}
        <code>raftctl restore LOCATION --prefix FOLDER</code>.
      </>
    ) : (
      <>
        <RowButton
          dialog={(close) => (
            <RestoreDialog
              kind="folder"
              name={prefix}
              revision={result.revision}
              onRestored={onRestored}
              onClose={close}
            />
          )}
        >
          Undo
        </RowButton>{' '}
        restores the keys, except those with a lease or TTL. So does this command
        {result.deleted > treeKeysMax && `, for subfolders of up to ${plural(treeKeysMax, 'key')}`}:{' '}
        <code class="command">{rollbackCommand({ prefix, revision, flags: ['--endpoints', endpoint] })}</code>
      </>
    );
  return (
    <Notice tone="good" title={`Deleted ${plural(result.deleted, 'key')}`}>
      {result.deleted > 0 && undo}
    </Notice>
  );
}
