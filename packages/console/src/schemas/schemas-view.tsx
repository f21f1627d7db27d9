import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { AttachedSchema } from 'raftdb-client';
import { previewOf } from '../keys/previews.js';
import { valueFrom } from '../lib/value.js';
import { useSession } from '../session/session.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Select, TextInput } from '../ui/fields.js';
import { Icon } from '../ui/icon.js';
import { Empty, Loaded } from '../ui/notice.js';
import { PagedTable } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';
import { SchemaPanel } from './schema-panel.js';
import { schemaHref, scopeOf, ScopeText } from './scope.js';
import { useSchemas } from './use-schemas.js';

export function SchemasView({ query }: { readonly query: URLSearchParams }): VNode {
  const { permissions } = useSession();
  const poll = useSchemas();
  const kind = query.get('key') ? 'key' : 'prefix';
  const name = query.get(kind);
  const scope = name === null ? null : scopeOf(kind, name);
  return (
    <>
      <div class="row">
        <h1 class="grow">Schemas</h1>
        {permissions.isAdmin && scope === null && (
          <DialogButton class="primary" dialog={(close) => <NewSchemaDialog onClose={close} />}>
            <Icon name="add" />
            New schema
          </DialogButton>
        )}
      </div>
      <Loaded poll={poll}>
        {(schemas) =>
          scope === null ? (
            <section class="card key-values">
              <SchemaTable schemas={schemas} />
            </section>
          ) : (
            <SchemaPanel
              key={schemaHref(scope)}
              scope={scope}
              attached={schemas.find((schema) => schemaHref(schema) === schemaHref(scope))}
              onWritten={poll.refresh}
            />
          )
        }
      </Loaded>
    </>
  );
}

function SchemaTable({ schemas }: { readonly schemas: readonly AttachedSchema[] }): VNode {
  const { permissions } = useSession();
  if (schemas.length === 0) {
    return (
      <Empty icon="schemas" title={permissions.isAdmin ? 'No schemas' : 'No schemas that your token can read'}>
        With a JSON Schema on a key or prefix, the store refuses values that break it.
      </Empty>
    );
  }
  return (
    <PagedTable
      label="Schemas"
      rows={schemas}
      keyOf={schemaHref}
      columns={{
        'Attached to': (schema) => (
          <span class="row">
            <a href={schemaHref(schema)}>
              <ScopeText scope={schema} />
            </a>
            {schema.nested && <span class="badge neutral">nested</span>}
          </span>
        ),
        Schema: ({ schema }) => <UserText kind="text" text={previewOf(valueFrom(schema))} />,
      }}
    />
  );
}

const kinds = [
  ['prefix', 'Every key with a prefix'],
  ['key', 'One key'],
] as const;

function NewSchemaDialog({ onClose }: Closable): VNode {
  const [kind, setKind] = useState<'key' | 'prefix'>('prefix');
  const [name, setName] = useState('');
  const run = (): void => {
    location.hash = schemaHref(scopeOf(kind, name));
    onClose();
  };
  return (
    <Dialog title="New schema" submit={{ label: 'Continue', run }} onClose={onClose}>
      <Select label="Attach to" value={kind} options={kinds} onValue={setKind} />
      <TextInput
        label={kind === 'key' ? 'Key' : 'Prefix'}
        placeholder={kind === 'key' ? 'flags/percent' : 'flags/'}
        required={kind === 'key'}
        value={name}
        onValue={setName}
      />
    </Dialog>
  );
}
