import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { AttachedSchema } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Loaded } from '../ui/notice.js';
import { Warnings } from './report.js';
import { SchemaWrites } from './schema-writes.js';
import { ScopeText } from './scope.js';

interface RemoveProps extends Closable {
  readonly attached: AttachedSchema;
  readonly onRemoved: () => Promise<void>;
  readonly onConflict: () => Promise<void>;
}

/** Removes only the schema that was shown when the dialog opened, and only once its warnings are known. */
export function RemoveDialog({ attached, onRemoved, onConflict, onClose }: RemoveProps): VNode {
  const writes = new SchemaWrites(useSession().client, attached);
  const [ifDigest] = useState(attached.digest);
  const poll = usePoll((signal) => writes.removalWarnings(signal), [], 1000);
  const run = async (): Promise<void> => {
    if (!(await writes.remove(ifDigest))) {
      await onConflict();
      throw new Error('The schema has changed, so it was not removed. Cancel to review it.');
    }
    await onRemoved();
  };
  return (
    <Dialog
      title="Remove schema"
      submit={{ label: 'Remove', isDestructive: true, isDisabled: poll.data === undefined, run }}
      onClose={onClose}
    >
      <p>
        Writes to <ScopeText scope={attached} /> will no longer be checked against this schema. Present values stay as
        they are.
      </p>
      <Loaded poll={poll}>{(warnings) => <Warnings title="Removing it has side effects" warnings={warnings} />}</Loaded>
    </Dialog>
  );
}
