import type { VNode } from 'preact';
import type { SchemaScope } from 'raftdb-client';
import { CodeField } from '../keys/editor/code/code-field.js';
import { Checkbox } from '../ui/fields.js';
import type { SchemaDraft, SchemaEdit } from './schema-drafts.js';

interface FieldsProps {
  readonly scope: SchemaScope;
  readonly edit: SchemaEdit;
  readonly readOnly: boolean;
  readonly onChange: SchemaDraft['change'];
}

export function SchemaFields({ scope, edit, readOnly, onChange }: FieldsProps): VNode {
  return (
    <>
      <CodeField
        label="JSON Schema"
        placeholder='A JSON Schema (2020-12 or draft-07), such as {"type": "integer", "maximum": 100}'
        mode="json"
        text={edit.text}
        readOnly={readOnly}
        onText={(text) => {
          onChange({ text });
        }}
      />
      {'prefix' in scope && (
        <Checkbox
          checked={edit.nested}
          disabled={readOnly}
          onChecked={(nested) => {
            onChange({ nested });
          }}
        >
          Nested: the schema describes the tree, so <code>db/port</code> under the prefix is checked as{' '}
          <code>{'{"db": {"port": …}}'}</code>
        </Checkbox>
      )}
    </>
  );
}
