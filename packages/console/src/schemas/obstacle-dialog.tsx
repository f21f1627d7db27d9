import type { VNode } from 'preact';
import type { AttachedSchema } from 'raftdb-client';
import { DiffView } from '../keys/history/diff-view.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { EditConflict } from '../ui/edit-conflict.js';
import { RevealScope } from './concealable.js';
import { Warnings } from './report.js';
import { editOf } from './schema-drafts.js';
import type { SchemaEdit } from './schema-drafts.js';
import type { Consent, Obstacle } from './schema-writes.js';

interface ObstacleProps extends Closable {
  readonly edit: SchemaEdit;
  readonly onSave: (consent: Consent) => void;
  readonly onDiscard: () => void;
}

/** Asks for the consent that a save lacks. */
export function ObstacleDialog({ obstacle, ...props }: ObstacleProps & { readonly obstacle: Obstacle }): VNode {
  if (obstacle.kind === 'conflict') {
    return <ConflictDialog current={obstacle.current} {...props} />;
  }
  const label = obstacle.ifDigest === 0 ? 'Attach' : 'Save';
  const run = (): void => {
    props.onSave(obstacle);
  };
  return (
    <Dialog
      title={`${label} schema`}
      submit={{ label: `${label} anyway`, isDestructive: true, run }}
      onClose={props.onClose}
    >
      <Warnings title="This schema has side effects" warnings={obstacle.sideEffects} />
    </Dialog>
  );
}

/** Overwriting is conditional too, on the schema that this dialog shows. */
function ConflictDialog({
  current,
  edit,
  onSave,
  onDiscard,
  onClose,
}: ObstacleProps & { readonly current: AttachedSchema | undefined }): VNode {
  const stored = editOf(current);
  const run = (): void => {
    onSave({ ifDigest: current?.digest ?? 0, sideEffects: [] });
  };
  const titled = (title: string, { nested }: SchemaEdit): string => (nested ? `${title}, nested` : title);
  return (
    <EditConflict
      subject="schema"
      label={current ? 'Overwrite' : 'Attach again'}
      onSave={run}
      onDiscard={onDiscard}
      onClose={onClose}
    >
      <p>{current ? 'Another version was saved. It stays unless you overwrite it.' : 'It was removed.'}</p>
      <RevealScope visibility="visible">
        <DiffView
          before={{ title: current ? titled('Stored now', stored) : 'Removed', value: current && stored.text }}
          after={{ title: titled('Your edit', edit), value: edit.text }}
        />
      </RevealScope>
    </EditConflict>
  );
}
