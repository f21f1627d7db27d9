import type { VNode } from 'preact';
import { formatCount } from '../../lib/format.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { DiffView } from '../history/diff-view.js';
import { alreadySaved } from '../stored-key.js';
import type { Edit, StoredKey } from '../stored-key.js';
import type { Draft } from './drafts.js';

interface ConflictProps extends Closable {
  readonly draft: Draft;
  readonly current: StoredKey | null;
  readonly onSave: (edit: Edit) => Promise<void>;
}

/** Overwriting is conditional too, on the revision that this dialog shows. */
export function ConflictDialog({ draft, current, onSave, onClose }: ConflictProps): VNode {
  const { edit } = draft;
  const run = (): Promise<void> => onSave({ ...edit, base: current });
  const discard = (): void => {
    draft.discard();
    onClose();
  };
  return (
    <Dialog
      title="The key changed while you were editing"
      isWide
      submit={{ label: current ? 'Overwrite' : 'Create again', isDestructive: true, run }}
      onClose={onClose}
    >
      <p>{explanation(edit, current)}</p>
      <DiffView
        before={{
          title: current ? `Stored now, revision ${formatCount(current.modRevision)}` : 'Deleted',
          text: current?.text ?? '',
        }}
        after={{ title: 'Your edit', text: edit.text }}
      />
      <p>
        Cancel to continue editing, or{' '}
        <button type="button" class="link" onClick={discard}>
          discard your edit
        </button>
        .
      </p>
    </Dialog>
  );
}

function explanation({ text, lifetime }: Edit, current: StoredKey | null): string {
  if (current === null) {
    return `It was deleted or has expired.${lifetime?.ttl === undefined ? ' If you create it again, it will not expire.' : ''}`;
  }
  return alreadySaved(current, text) ?? 'Another client wrote it. That value stays unless you overwrite it.';
}
