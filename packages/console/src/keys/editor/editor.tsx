import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount } from '../../lib/format.js';
import { indented, isJson, requireJson } from '../../lib/json-text.js';
import { typeOf } from '../../lib/value.js';
import { useSession } from '../../session/session.js';
import { Select, TextInput } from '../../ui/fields.js';
import { ActionError, Notice, Outcome } from '../../ui/notice.js';
import { useAction } from '../../ui/use-action.js';
import type { Action } from '../../ui/use-action.js';
import { UserText } from '../../ui/user-text.js';
import { isEditable, saveKey } from '../stored-key.js';
import type { KeyProps, SaveResult, StoredKey, Write } from '../stored-key.js';
import { BytesPreview } from './bytes-preview.js';
import { ConflictDialog } from './conflict-dialog.js';
import { useDraft } from './drafts.js';
import type { Draft, Edit } from './drafts.js';
import { ReviewDialog } from './review-dialog.js';
import { SaveAsText, ValueField } from './value-field.js';

export function Editor({ name, stored, onWritten }: KeyProps): VNode {
  const { client, permissions } = useSession();
  const draft = useDraft(name, stored);
  const action = useAction();
  const [result, setResult] = useState<SaveResult | null>(null);
  const [isReviewing, setReviewing] = useState(false);
  const canWrite = isEditable(permissions, name, stored);
  const closeDialog = (): void => {
    setReviewing(false);
    setResult(null);
  };
  // The dialog closes first, so that an error appears beside the text to correct.
  const save = (write: Write): void => {
    closeDialog();
    action.run(async () => {
      const outcome = await saveKey(client, name, write);
      await onWritten(outcome.kind === 'saved' ? outcome.revision : undefined);
      if (outcome.kind === 'saved') {
        draft.discard();
      }
      setResult(outcome);
    });
  };
  const review = (mode?: 'text'): void => {
    action.run(() => {
      if (mode === undefined) {
        requireSyntax(draft.edit);
      } else {
        draft.setMode(mode);
      }
      const isOutdated = draft.edit.base?.modRevision !== stored?.modRevision;
      setResult(isOutdated ? { kind: 'conflict', current: stored } : null);
      setReviewing(!isOutdated);
    });
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (draft.isDirty) {
      review();
    }
  };
  return (
    <>
      <form class="stack editor" onSubmit={submit} onFocusOut={draft.release}>
        <DraftValue draft={draft} canWrite={canWrite} action={action} />
        {canWrite ? <Controls draft={draft} action={action} /> : <WhyReadOnly lock={stored?.lock} />}
        <ActionError error={action.error}>
          <SaveAsText
            error={action.error}
            onClick={() => {
              review('text');
            }}
          />
        </ActionError>
        {!action.isBusy && <EditState draft={draft} stored={stored} result={result} />}
      </form>
      {isReviewing && <ReviewDialog name={name} edit={draft.edit} onSave={save} onClose={closeDialog} />}
      {result?.kind === 'conflict' && (
        <ConflictDialog draft={draft} current={result.current} onSave={save} onClose={closeDialog} />
      )}
    </>
  );
}

/** @throws InvalidJsonError. */
function requireSyntax({ content }: Edit): void {
  if (!(content instanceof Uint8Array) && content.mode === 'json') {
    requireJson(content.text);
  }
}

interface DraftValueProps {
  readonly draft: Draft;
  readonly canWrite: boolean;
  readonly action: Action;
}

function DraftValue({ draft, canWrite, action }: DraftValueProps): VNode {
  const { content } = draft.edit;
  if (content instanceof Uint8Array) {
    return <BytesPreview bytes={content} />;
  }
  const typeChange = draft.isDirty ? typeChangeOf(draft.edit) : null;
  return (
    <>
      <ValueField
        content={content}
        readOnly={!canWrite || action.isBusy}
        error={action.error}
        onContent={(changed) => {
          draft.change({ content: changed });
        }}
        onMode={canWrite ? draft.setMode : undefined}
        onFocus={draft.hold}
      />
      {typeChange !== null && (
        <Notice tone="warning" title={`Saving changes the type ${typeChange}`}>
          Programs that read this key may expect the present type.
        </Notice>
      )}
    </>
  );
}

/** Such as `from string to JSON`; null if the type stays, or the text is not valid JSON yet. */
function typeChangeOf({ base, content }: Edit): string | null {
  if (base === null || content instanceof Uint8Array) {
    return null;
  }
  const isString = content.mode !== 'json';
  const [from, to] = [typeOf(base.value), isString ? 'string' : typeOf(content.text)];
  return from !== to && (isString || isJson(content.text)) ? `from ${from} to ${to}` : null;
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
  const { content, lifetime } = draft.edit;
  const json = content instanceof Uint8Array || content.mode !== 'json' ? null : content.text;
  const ttl = lifetime?.ttl;
  const chosen = ttl === undefined ? 'never' : 'ttl';
  const format = (text: string): void => {
    requireJson(text);
    draft.change({ content: { mode: 'json', text: indented(text) } });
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
        {json !== null && (
          <button
            type="button"
            onClick={() => {
              action.run(() => {
                format(json);
              });
            }}
          >
            Format
          </button>
        )}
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
        {draft.isDirty ? 'Saving shows both versions first.' : 'Leave the field to see the new value.'}
      </Notice>
    );
  }
  const isSaved = result?.kind === 'saved' && result.revision === revision && !draft.isDirty;
  return isSaved ? (
    <Outcome of={result}>
      <Notice tone="good" title={`Saved as revision ${formatCount(revision)}`} />
    </Outcome>
  ) : null;
}
