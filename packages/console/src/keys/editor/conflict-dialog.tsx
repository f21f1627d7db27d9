import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatCount } from '../../lib/format.js';
import type { Closable } from '../../ui/dialog.js';
import { EditConflict } from '../../ui/edit-conflict.js';
import { Checkbox } from '../../ui/fields.js';
import { DiffView } from '../history/diff-view.js';
import { alreadySaved } from '../stored-key.js';
import type { StoredKey, Write } from '../stored-key.js';
import { writeOf } from './drafts.js';
import type { Draft } from './drafts.js';

interface ConflictProps extends Closable {
  readonly draft: Draft;
  readonly current: StoredKey | null;
  readonly onSave: (write: Write) => void;
}

/** Overwriting is conditional too, on the revision that this dialog shows, unless the user insists. */
export function ConflictDialog({ draft, current, onSave, onClose }: ConflictProps): VNode {
  const write = useMemo(() => writeOf(draft.edit), [draft.edit]);
  const [insists, setInsists] = useState(false);
  const run = (): void => {
    onSave({ ...write, base: current, insists });
  };
  const discard = (): void => {
    draft.discard();
    onClose();
  };
  return (
    <EditConflict
      subject="key"
      label={current ? 'Overwrite' : 'Create again'}
      onSave={run}
      onDiscard={discard}
      onClose={onClose}
    >
      <p>{explanation(write, current)}</p>
      <DiffView
        before={{
          title: current ? `Stored now, revision ${formatCount(current.modRevision)}` : 'Deleted',
          value: current?.value,
        }}
        after={{ title: 'Your edit', value: write.value }}
      />
      {current && (
        <Checkbox checked={insists} onChecked={setInsists}>
          Overwrite it even if it changes again
        </Checkbox>
      )}
    </EditConflict>
  );
}

function explanation(write: Write, current: StoredKey | null): string {
  if (current === null) {
    return `It was deleted or has expired.${write.lifetime?.ttl === undefined ? ' If you create it again, it will not expire.' : ''}`;
  }
  return alreadySaved(current, write) ?? 'Another client wrote it. That value stays unless you overwrite it.';
}
