import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount } from '../../lib/format.js';
import { indented, requireJson } from '../../lib/json-text.js';
import { useSession } from '../../session/session.js';
import { Select, TextInput } from '../../ui/fields.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { useAction } from '../../ui/use-action.js';
import type { Action } from '../../ui/use-action.js';
import { UserText } from '../../ui/user-text.js';
import { isEditable, saveKey } from '../stored-key.js';
import type { Edit, KeyProps, SaveResult, StoredKey } from '../stored-key.js';
import { ConflictDialog } from './conflict-dialog.js';
import { useDraft } from './drafts.js';
import type { Draft } from './drafts.js';
import { ValueField } from './value-field.js';

export function Editor({ name, stored, onWritten }: KeyProps): VNode {
  const { client, permissions } = useSession();
  const draft = useDraft(name, stored);
  const action = useAction();
  const [result, setResult] = useState<SaveResult | null>(null);
  const canWrite = isEditable(permissions, name, stored);
  const save = async (edit: Edit): Promise<void> => {
    const outcome = await saveKey(client, name, edit);
    await onWritten();
    if (outcome.kind === 'saved') {
      draft.discard();
    }
    setResult(outcome);
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (draft.isDirty) {
      action.run(() => save(draft.edit));
    }
  };
  return (
    <>
      <form class="stack editor" onSubmit={submit} onFocusOut={draft.release}>
        <ValueField
          text={draft.edit.text}
          readOnly={!canWrite || action.isBusy}
          onText={(text) => {
            draft.change({ text });
          }}
          onFocus={() => {
            draft.change({});
          }}
        />
        {canWrite ? <Controls draft={draft} action={action} /> : <WhyReadOnly lock={stored?.lock} />}
        <ErrorNotice error={action.error} />
        {!action.isBusy && <EditState draft={draft} stored={stored} result={result} />}
      </form>
      {result?.kind === 'conflict' && (
        <ConflictDialog
          draft={draft}
          current={result.current}
          onSave={save}
          onClose={() => {
            setResult(null);
          }}
        />
      )}
    </>
  );
}

function WhyReadOnly({ lock }: { readonly lock: string | undefined }): VNode {
  return lock === undefined ? (
    <p class="muted">Your token can only read this key.</p>
  ) : (
    <Notice tone="neutral" title="This key holds a lock">
      It is read-only here, because a write would break the lock <UserText text={lock} />.
    </Notice>
  );
}

const expiries = [
  ['keep', 'Keep as it is'],
  ['ttl', 'Set a time to live'],
  ['never', 'Never expire'],
] as const;
const lifetimes = { keep: undefined, ttl: { ttl: '' }, never: {} } as const;

function Controls({ draft, action }: { readonly draft: Draft; readonly action: Action }): VNode {
  const { text, lifetime } = draft.edit;
  const ttl = lifetime?.ttl;
  const chosen = ttl === undefined ? 'never' : 'ttl';
  const format = (): void => {
    requireJson(text);
    draft.change({ text: indented(text) });
  };
  return (
    <div class="row bottom">
      <Select
        label="Expiry"
        value={lifetime === undefined ? 'keep' : chosen}
        options={expiries}
        onValue={(expiry) => {
          draft.change({ lifetime: lifetimes[expiry] });
        }}
      />
      {ttl !== undefined && (
        <TextInput
          label="Time to live"
          placeholder="30s, 5m, 12h or 7d"
          required
          value={ttl}
          onValue={(typed) => {
            draft.change({ lifetime: { ttl: typed.trim() } });
          }}
        />
      )}
      <div class="row end grow">
        <button
          type="button"
          onClick={() => {
            action.run(format);
          }}
        >
          Format
        </button>
        <button
          type="button"
          aria-disabled={!draft.isDirty}
          onClick={() => {
            action.run(draft.discard);
          }}
        >
          Discard
        </button>
        <button class="primary" aria-disabled={!draft.isDirty || action.isBusy}>
          {action.isBusy ? 'Saving…' : 'Save'}
        </button>
      </div>
    </div>
  );
}

function EditState({
  draft,
  stored,
  result,
}: {
  readonly draft: Draft;
  readonly stored: StoredKey | null;
  readonly result: SaveResult | null;
}): VNode | null {
  const revision = stored?.modRevision;
  if (draft.edit.base?.modRevision !== revision) {
    return (
      <Notice tone="warning" title="The key has changed in the meantime">
        {draft.isDirty ? 'Saving shows both versions side by side first.' : 'Leave the field to see the new value.'}
      </Notice>
    );
  }
  const isSaved = result?.kind === 'saved' && result.revision === revision && !draft.isDirty;
  return isSaved ? <Notice tone="good" title={`Saved as revision ${formatCount(revision)}`} /> : null;
}
