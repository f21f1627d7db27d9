import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hasCode } from 'raftdb-client';
import { formatCount } from '../lib/format.js';
import { useSession } from '../session/session.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Checkbox } from '../ui/fields.js';
import { Notice } from '../ui/notice.js';
import { UserText } from '../ui/user-text.js';
import { drafts } from './editor/drafts.js';
import type { KeyProps } from './stored-key.js';

export function DeleteKeyDialog({ name, stored, onWritten, onClose }: KeyProps & Closable): VNode {
  const { client } = useSession();
  const [revision] = useState(stored?.modRevision ?? 0);
  /** Null until there was a conflict. */
  const [insists, setInsists] = useState<boolean | null>(null);
  const run = async (): Promise<void> => {
    const deleted = await client
      .delete(name, insists === true ? {} : { ifRevision: revision })
      .catch((error: unknown) => {
        if (!hasCode(error, 'CONDITION_FAILED') || error.mayHaveHappened) {
          throw error;
        }
        setInsists(false);
        throw new Error('The key has changed in the meantime, so it was not deleted.');
      });
    drafts.delete(name);
    onClose();
    await onWritten(deleted.revision);
  };
  return (
    <Dialog title="Delete key" submit={{ label: 'Delete', isDestructive: true, run }} onClose={onClose}>
      <p>
        This deletes <UserText text={name} />
        {insists !== true && `, unless it has changed since revision ${formatCount(revision)}`}.
      </p>
      <p>Its values stay in the history, where they can still be read and restored. An admin can erase them.</p>
      {stored?.lock !== undefined && (
        <Notice tone="warning" title="This breaks the lock">
          Another client can acquire <UserText text={stored.lock} /> at once, while its holder may still be working.
        </Notice>
      )}
      {insists !== null && (
        <Checkbox checked={insists} onChecked={setInsists}>
          Delete it even though it has changed
        </Checkbox>
      )}
    </Dialog>
  );
}
