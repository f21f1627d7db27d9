import { useState } from 'preact/hooks';
import type { Edit, StoredKey } from '../stored-key.js';

/** Unsaved edits by key. They outlive navigation and an expired token, and stay out of storage: values can be secrets. */
export const drafts = new Map<string, Edit>();

addEventListener('beforeunload', (event) => {
  if (drafts.size > 0) {
    event.preventDefault();
  }
});

export interface Draft {
  readonly edit: Edit;
  readonly isDirty: boolean;
  /** Also stops the editor from following the stored value. */
  readonly change: (change: Partial<Edit>) => void;
  /** Lets an editor without changes follow the stored value again. */
  readonly release: () => void;
  readonly discard: () => void;
}

export function useDraft(name: string, stored: StoredKey | null): Draft {
  const [held, setHeld] = useState<{ readonly edit?: Edit }>({});
  const edit = drafts.get(name) ?? held.edit ?? { base: stored, text: stored?.text ?? '' };
  return {
    edit,
    isDirty: drafts.has(name),
    change: (change) => {
      const changed = { ...edit, ...change };
      if (changed.text === (changed.base?.text ?? '') && changed.lifetime === undefined) {
        drafts.delete(name);
        setHeld({ edit: changed });
      } else {
        drafts.set(name, changed);
        setHeld({});
      }
    },
    release: () => {
      setHeld({});
    },
    discard: () => {
      drafts.delete(name);
      setHeld({});
    },
  };
}
