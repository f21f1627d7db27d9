import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCount } from '../../lib/format.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { UserText } from '../../ui/user-text.js';
import { DiffView } from '../history/diff-view.js';
import type { Write } from '../stored-key.js';
import { writeOf } from './drafts.js';
import type { Edit } from './drafts.js';
import { submitOnShortcut } from './value-field.js';

interface ReviewProps extends Closable {
  readonly name: string;
  readonly edit: Edit;
  readonly onSave: (write: Write) => void;
}

/** Shows what a save changes. */
export function ReviewDialog({ name, edit, onSave, onClose }: ReviewProps): VNode {
  const write = useMemo(() => writeOf(edit), [edit]);
  const { base, value, lifetime } = write;
  const run = (): void => {
    onSave(write);
  };
  return (
    <Dialog title="Review your changes" isWide submit={{ label: 'Save changes', run }} onClose={onClose}>
      <p>
        This {base ? 'changes' : 'creates'} <UserText text={name} />.{' '}
        {lifetime && (
          <strong>The key will {lifetime.ttl === undefined ? 'never expire' : `expire in ${lifetime.ttl}`}.</strong>
        )}
      </p>
      <div onKeyDown={submitOnShortcut}>
        <DiffView
          before={{ title: base ? `Revision ${formatCount(base.modRevision)}` : 'Does not exist', value: base?.value }}
          after={{ title: 'Your edit', value }}
        />
      </div>
    </Dialog>
  );
}
