import type { VNode } from 'preact';
import type { AttachedSchema, SchemaScope } from 'raftdb-client';
import { submitOnShortcut } from '../keys/editor/value-field.js';
import { ActionError, Notice, Outcome } from '../ui/notice.js';
import { ObstacleDialog } from './obstacle-dialog.js';
import { Report } from './report.js';
import type { SchemaDraft } from './schema-drafts.js';
import { SchemaFields } from './schema-fields.js';
import { useSchemaActions } from './use-schema-actions.js';

export interface SchemaProps {
  readonly scope: SchemaScope;
  readonly attached: AttachedSchema | undefined;
  /** Resolves when `attached` has been read again. */
  readonly onWritten: () => Promise<void>;
}

export function SchemaForm({
  scope,
  attached,
  onWritten,
  draft,
}: SchemaProps & { readonly draft: SchemaDraft }): VNode {
  const { isBusy, error, outcome, clear, discard, dryRun, checkMore, save } = useSchemaActions(scope, draft, onWritten);
  const submit = (event: Event): void => {
    event.preventDefault();
    if (draft.isDirty) {
      save({ ifDigest: draft.baseDigest, sideEffects: [] });
    }
  };
  const change: SchemaDraft['change'] = (changes) => {
    clear();
    draft.change(changes);
  };
  return (
    <>
      <form class="stack" onSubmit={submit} onKeyDownCapture={submitOnShortcut}>
        <SchemaFields scope={scope} edit={draft.edit} readOnly={isBusy} onChange={change} />
        <Controls
          draft={draft}
          isBusy={isBusy}
          label={attached ? 'Save' : 'Attach'}
          onDiscard={discard}
          onDryRun={dryRun}
        />
        <ActionError error={error} />
        {outcome && 'report' in outcome && (
          <Outcome of={outcome.kind}>
            <Report report={outcome.report} dryRun={outcome.kind === 'tried'} onContinue={checkMore} />
          </Outcome>
        )}
      </form>
      {outcome && !('report' in outcome) && (
        <ObstacleDialog obstacle={outcome} edit={draft.edit} onSave={save} onDiscard={discard} onClose={clear} />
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
          Saving shows both versions first.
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
