import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { AttachedSchema, JsonSchema, SchemaReport, SchemaScope } from 'raftdb-client';
import { bigintJson } from '../../../client/src/values/bigint-json.js';
import { CodeField } from '../keys/editor/code/code-field.js';
import { submitOnShortcut } from '../keys/editor/value-field.js';
import { requireJson } from '../lib/json-text.js';
import { hrefOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { Dialog, DialogButton } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Checkbox } from '../ui/fields.js';
import { ErrorNotice, Notice } from '../ui/notice.js';
import { useAction } from '../ui/use-action.js';
import { joined, Report } from './report.js';
import { useSchemaDraft } from './schema-drafts.js';
import type { SchemaDraft, SchemaEdit } from './schema-drafts.js';
import { ScopeText } from './scope.js';

interface SchemaProps {
  readonly scope: SchemaScope;
  readonly attached: AttachedSchema | undefined;
  /** Resolves when `attached` has been read again. */
  readonly onWritten: () => Promise<void>;
}

interface Outcome {
  /** What the report is about. */
  readonly edit: SchemaEdit;
  readonly report: SchemaReport;
  readonly dryRun: boolean;
}

export function SchemaPanel(props: SchemaProps): VNode {
  const { scope, attached, onWritten } = props;
  const { permissions } = useSession();
  const draft = useSchemaDraft(scope, attached);
  const onRemoved = async (): Promise<void> => {
    draft.discard();
    await onWritten();
    location.hash = hrefOf('schemas');
  };
  return (
    <section class="card padded stack">
      <div class="row bottom">
        <div class="breadcrumbs grow">
          <a href={hrefOf('schemas')}>All schemas</a>
          <h2>
            Schema for <ScopeText scope={scope} />
          </h2>
        </div>
        {!attached && permissions.isAdmin && <span class="badge neutral">not attached</span>}
        {attached && permissions.isAdmin && (
          <DialogButton
            class="link danger"
            dialog={(close) => <RemoveDialog scope={scope} onRemoved={onRemoved} onClose={close} />}
          >
            Remove schema
          </DialogButton>
        )}
      </div>
      {permissions.isAdmin ? (
        <SchemaForm {...props} draft={draft} />
      ) : (
        <>
          {attached && <SchemaFields scope={scope} edit={draft.edit} readOnly onChange={draft.change} />}
          <p class="muted">
            {attached ? 'Only an admin can change a schema.' : 'There is none that your token can read.'}
          </p>
        </>
      )}
    </section>
  );
}

function SchemaForm({ scope, attached, onWritten, draft }: SchemaProps & { readonly draft: SchemaDraft }): VNode {
  const { client } = useSession();
  const { isBusy, error, run } = useAction();
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const put = ({ text, nested }: SchemaEdit, options: { dryRun: boolean; after?: string }): Promise<SchemaReport> => {
    const json = text.replace(/^\uFEFF/, '');
    requireJson(json, 'schema');
    return client.putSchema(scope, bigintJson.parse(json) as JsonSchema, { nested, ...options });
  };
  const send = async (dryRun: boolean): Promise<void> => {
    setOutcome(null);
    const report = await put(draft.edit, { dryRun });
    if (!dryRun) {
      await onWritten();
      draft.discard();
    }
    setOutcome({ edit: draft.edit, report, dryRun });
  };
  const checkMore = async (from: Outcome, after: string): Promise<void> => {
    setOutcome({ ...from, report: joined(from.report, await put(from.edit, { dryRun: true, after })) });
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (draft.isDirty) {
      run(() => send(false));
    }
  };
  const change: SchemaDraft['change'] = (changes) => {
    setOutcome(null);
    draft.change(changes);
  };
  const discard = (): void => {
    setOutcome(null);
    draft.discard();
  };
  return (
    <form class="stack" onSubmit={submit} onKeyDownCapture={submitOnShortcut}>
      <SchemaFields scope={scope} edit={draft.edit} readOnly={isBusy} onChange={change} />
      <Controls
        draft={draft}
        isBusy={isBusy}
        label={attached ? 'Save' : 'Attach'}
        onDiscard={() => {
          run(discard);
        }}
        onDryRun={() => {
          run(() => send(true));
        }}
      />
      <ErrorNotice error={error} />
      {outcome && (
        <Report
          report={outcome.report}
          dryRun={outcome.dryRun}
          onContinue={(after) => {
            run(() => checkMore(outcome, after));
          }}
        />
      )}
    </form>
  );
}

interface FieldsProps {
  readonly scope: SchemaScope;
  readonly edit: SchemaEdit;
  readonly readOnly: boolean;
  readonly onChange: SchemaDraft['change'];
}

function SchemaFields({ scope, edit, readOnly, onChange }: FieldsProps): VNode {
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

interface ControlsProps {
  readonly draft: SchemaDraft;
  readonly isBusy: boolean;
  readonly label: string;
  readonly onDiscard: () => void;
  readonly onDryRun: () => void;
}

function Controls({ draft, isBusy, label, onDiscard, onDryRun }: ControlsProps): VNode {
  return (
    <>
      {draft.isOutdated && !isBusy && (
        <Notice tone="warning" title="The schema has changed in the meantime">
          Saving overwrites that change. Discard your edit to see it.
        </Notice>
      )}
      <div class="row end">
        <button type="button" aria-disabled={!draft.isDirty || isBusy} onClick={onDiscard}>
          Discard
        </button>
        <button type="button" aria-disabled={isBusy} onClick={onDryRun}>
          Dry run
        </button>
        <button class="primary" aria-disabled={!draft.isDirty || isBusy}>
          {label}
        </button>
      </div>
    </>
  );
}

function RemoveDialog({
  scope,
  onRemoved,
  onClose,
}: Closable & { readonly scope: SchemaScope; readonly onRemoved: () => Promise<void> }): VNode {
  const { client } = useSession();
  const run = async (): Promise<void> => {
    await client.deleteSchema(scope);
    await onRemoved();
  };
  return (
    <Dialog title="Remove schema" submit={{ label: 'Remove', isDestructive: true, run }} onClose={onClose}>
      <p>
        Writes to <ScopeText scope={scope} /> will no longer be checked against this schema. No value changes.
      </p>
    </Dialog>
  );
}
