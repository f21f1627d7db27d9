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
  /** Of the schema with which the edit began; 0 if there was none. */
  readonly baseDigest: number;
  /** The attached schema is no longer the one with which the edit began. */
  readonly isOutdated: boolean;
  readonly change: (change: Partial<SchemaEdit>) => void;
  readonly discard: () => void;
}

const drafts = draftMap<{ readonly baseDigest: number; readonly edit: SchemaEdit }>();

export function useSchemaDraft(scope: SchemaScope, attached: AttachedSchema | undefined): SchemaDraft {
  const id = schemaHref(scope);
  const [, setRendered] = useState<SchemaEdit>();
  const stored = useMemo(() => editOf(attached), [attached]);
  const digest = attached?.digest ?? 0;
  const { baseDigest, edit } = drafts.get(id) ?? { baseDigest: digest, edit: stored };
  const change: SchemaDraft['change'] = (changes) => {
    const changed = { ...edit, ...changes };
    if (isSame(changed, stored)) {
      drafts.delete(id);
    } else {
      drafts.set(id, { baseDigest, edit: changed });
    }
    setRendered(changed);
  };
  return {
    edit,
    isDirty: drafts.has(id),
    baseDigest,
    isOutdated: baseDigest !== digest,
    change,
    discard: () => {
      change(stored);
    },
  };
}

export function editOf(attached: AttachedSchema | undefined): SchemaEdit {
  return { text: attached ? indented(exactJson.stringify(attached.schema)) : '', nested: attached?.nested ?? false };
}

function isSame(one: SchemaEdit, other: SchemaEdit): boolean {
  return one.text === other.text && one.nested === other.nested;
}
