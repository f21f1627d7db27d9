import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { mayHaveBeenExpiring } from '../../../../src/shared/protocol/rollback-lifetime.js';
import { useSession } from '../session/session.js';
import { Dialog } from '../ui/dialog.js';
import type { Closable } from '../ui/dialog.js';
import { Checkbox } from '../ui/fields.js';
import { DiffView } from './history/diff-view.js';
import { hasVersion } from './history/versions.js';
import { alreadySaved, isExpiring, saveKey } from './stored-key.js';
import type { KeyProps, Write } from './stored-key.js';

interface ReplaceProps extends KeyProps, Closable {
  readonly title: string;
  readonly label: string;
  /** Null: none is chosen yet. */
  readonly replacement: (Pick<Write, 'value' | 'file'> & { readonly title: string }) | null;
  /** In a rollback, the revision that wrote the replacement. */
  readonly revision?: number;
  readonly children: ComponentChildren;
}

/** Compares a value with the stored one, and overwrites only the revision that it shows, unless the user insists after a conflict. */
export function ReplaceDialog({ title, label, replacement, revision, children, ...key }: ReplaceProps): VNode {
  const { name, stored, onWritten, onClose } = key;
  const { client } = useSession();
  const [base, setBase] = useState(stored);
  /** Null until the replacement turns out to have had a lifetime that it would lose. */
  const [mayBePermanent, setMayBePermanent] = useState<boolean | null>(null);
  /** Null until there was a conflict. */
  const [insists, setInsists] = useState<boolean | null>(null);
  const checkRollback = async (to: number): Promise<void> => {
    if (!(await hasVersion(client, name, { revision: to, level: 'consistent' }))) {
      throw new Error('This value was erased, or is no longer in the history. Nothing was changed.');
    }
    if (mayBePermanent !== true && !isExpiring(base) && (await mayHaveBeenExpiring(client, name, to))) {
      setMayBePermanent(false);
      throw new Error(
        'This value may have had a lease or time to live, and would now never expire. Nothing was changed.',
      );
    }
  };
  const run = async (): Promise<void> => {
    if (replacement === null) {
      return;
    }
    if (revision !== undefined) {
      await checkRollback(revision);
    }
    const result = await saveKey(client, name, {
      base,
      value: replacement.value,
      file: replacement.file,
      insists: insists === true,
    });
    if (result.kind === 'conflict') {
      setBase(result.current);
      setInsists(result.current && false);
      const advice = alreadySaved(result.current, replacement) ?? 'Check the updated comparison.';
      throw new Error(`The key has changed in the meantime. ${advice}`);
    }
    onClose();
    await onWritten(result.revision);
  };
  return (
    <Dialog title={title} isWide submit={{ label, isDisabled: replacement === null, run }} onClose={onClose}>
      {children}
      <p>
        {base
          ? 'The key keeps its current lease or remaining time to live.'
          : 'The key is created, and will not expire.'}
      </p>
      {mayBePermanent !== null && (
        <Checkbox checked={mayBePermanent} onChecked={setMayBePermanent}>
          Restore it as a permanent key
        </Checkbox>
      )}
      {replacement && (
        <DiffView before={{ title: base ? 'Stored now' : 'Does not exist', value: base?.value }} after={replacement} />
      )}
      {insists !== null && (
        <Checkbox checked={insists} onChecked={setInsists}>
          Overwrite it even if it changes again
        </Checkbox>
      )}
    </Dialog>
  );
}
