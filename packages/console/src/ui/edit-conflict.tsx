import type { ComponentChildren, VNode } from 'preact';
import { Dialog } from './dialog.js';
import type { Closable } from './dialog.js';

interface EditConflictProps extends Closable {
  readonly subject: 'key' | 'schema';
  /** Of the button that saves the edit all the same. */
  readonly label: string;
  readonly onSave: () => void;
  readonly onDiscard: () => void;
  /** What has happened, and both versions. */
  readonly children: ComponentChildren;
}

/** Lets the user save, continue or discard an edit whose base has changed. */
export function EditConflict({ subject, label, onSave, onDiscard, onClose, children }: EditConflictProps): VNode {
  return (
    <Dialog
      title={`The ${subject} changed while you were editing`}
      isWide
      submit={{ label, isDestructive: true, run: onSave }}
      onClose={onClose}
    >
      {children}
      <p>
        Cancel to continue editing, or{' '}
        <button type="button" class="link" onClick={onDiscard}>
          discard your edit
        </button>
        .
      </p>
    </Dialog>
  );
}
