import { useMemo, useState } from 'preact/hooks';
import { exactJson } from 'raftdb-client';
import type { AttachedSchema, SchemaScope } from 'raftdb-client';
import { indented } from '../lib/json-text.js';
import { draftMap } from '../session/unsaved.js';
import { schemaHref } from './scope.js';

export interface SchemaEdit {
  readonly text: string;
  readonly nested: boolean;
}

export interface SchemaDraft {
  readonly edit: SchemaEdit;
  readonly isDirty: boolean;
  /** The attached schema is no longer the one with which the edit began. */
  readonly isOutdated: boolean;
  readonly change: (change: Partial<SchemaEdit>) => void;
  readonly discard: () => void;
}

const drafts = draftMap<{ readonly base: SchemaEdit; readonly edit: SchemaEdit }>();

export function useSchemaDraft(scope: SchemaScope, attached: AttachedSchema | undefined): SchemaDraft {
  const id = schemaHref(scope);
  const [, setRendered] = useState<SchemaEdit>();
  const stored = useMemo(
    () => ({ text: attached ? indented(exactJson.stringify(attached.schema)) : '', nested: attached?.nested ?? false }),
    [attached],
  );
  const { base, edit } = drafts.get(id) ?? { base: stored, edit: stored };
  const change: SchemaDraft['change'] = (changes) => {
    const changed = { ...edit, ...changes };
    if (isSame(changed, stored)) {
      drafts.delete(id);
    } else {
      drafts.set(id, { base, edit: changed });
    }
    setRendered(changed);
  };
  return {
    edit,
    isDirty: drafts.has(id),
    isOutdated: !isSame(base, stored),
    change,
    discard: () => {
      change(stored);
    },
  };
}

function isSame(one: SchemaEdit, other: SchemaEdit): boolean {
  return one.text === other.text && one.nested === other.nested;
}
