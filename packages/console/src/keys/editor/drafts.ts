import { useMemo, useRef, useState } from 'preact/hooks';
import { draftMap } from '../../session/unsaved.js';
import type { StoredKey, Write } from '../stored-key.js';
import { contentOf, inMode, isUnchanged, jsonOf } from './content.js';
import type { Content, Mode } from './content.js';

export interface Edit extends Pick<Write, 'base' | 'lifetime'> {
  /** Of bytes, the editor changes only the lifetime. */
  readonly content: Content | Uint8Array;
}

/** Unsaved edits by key. */
export const drafts = draftMap<Edit>();

export interface Draft {
  readonly edit: Edit;
  readonly isDirty: boolean;
  /** Also stops the editor from following the stored value. */
  readonly change: (change: Partial<Edit>) => void;
  readonly setMode: (mode: Mode) => void;
  /** Stops the editor from following the stored value. Never creates a draft: a closing dialog calls it by returning the focus. */
  readonly hold: () => void;
  /** Lets an editor without changes follow the stored value again. */
  readonly release: () => void;
  readonly discard: () => void;
}

export function useDraft(name: string, stored: StoredKey | null): Draft {
  const [held, setHeld] = useState<Partial<Pick<Edit, 'base'>>>({});
  const [chosen, setChosen] = useState<Mode>();
  const latest = useRef(stored);
  latest.current = stored;
  const base = held.base === undefined ? stored : held.base;
  const value = base?.value;
  const content = useMemo(() => (typeof value === 'object' ? value : contentOf(name, value, chosen)), [value, chosen]);
  const edit = drafts.get(name) ?? { base, content };
  const change: Draft['change'] = (changes) => {
    const changed = { ...edit, ...changes };
    const isSame = changed.content instanceof Uint8Array || isUnchanged(changed.content, changed.base?.value);
    if (isSame && changed.lifetime === undefined) {
      drafts.delete(name);
    } else {
      drafts.set(name, changed);
    }
    setHeld({ base: changed.base });
  };
  return {
    edit,
    isDirty: drafts.has(name),
    change,
    setMode: (mode) => {
      if (!(edit.content instanceof Uint8Array)) {
        setChosen(mode);
        change({ content: inMode(edit.content, mode, edit.base?.value) });
      }
    },
    hold: () => {
      setHeld({ base: latest.current });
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

export function writeOf({ content, ...edit }: Edit): Write {
  if (content instanceof Uint8Array) {
    return { ...edit, value: content };
  }
  // An unchanged string keeps its escapes.
  const stored = edit.base?.value;
  return { ...edit, value: stored !== undefined && isUnchanged(content, stored) ? stored : jsonOf(content) };
}
