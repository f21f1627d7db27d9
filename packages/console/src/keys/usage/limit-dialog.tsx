import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { PrefixLimit } from '../../../../../src/shared/protocol/usage.js';
import { limitBound } from '../../../../../src/shared/rules/limit-amount.js';
import { queryOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { TextInput } from '../../ui/fields.js';
import { Notice } from '../../ui/notice.js';
import { UserText } from '../../ui/user-text.js';

interface LimitProps extends Closable {
  readonly prefix: string;
  readonly present: PrefixLimit | undefined;
  readonly onWritten: () => Promise<void>;
}

export function LimitDialog({ prefix, present, onWritten, onClose }: LimitProps): VNode {
  const { client } = useSession();
  const [size, setSize] = useState(exactSize(present?.maxBytes ?? null));
  const [keys, setKeys] = useState(String(present?.maxKeys ?? ''));
  const run = async (): Promise<void> => {
    const path = `/limit${queryOf({ prefix })}`;
    const maxBytes = limitBound(size.trim() || 'none', 'bytes');
    const maxKeys = limitBound(keys.trim() || 'none', 'keys');
    await ((maxBytes ?? maxKeys) === null
      ? client.request('DELETE', path)
      : client.request('PUT', path, { body: { maxBytes, maxKeys, managed: present?.managed ?? false } }));
    onClose();
    await onWritten();
  };
  const isEmpty = (size + keys).trim() === '';
  const label = isEmpty && present ? 'Remove limit' : 'Save limit';
  return (
    <Dialog title="Limit" submit={{ label, isDisabled: isEmpty && !present, run }} onClose={onClose}>
      <p>
        The store refuses writes that would take {prefix === '' ? 'all keys' : <UserText text={prefix} />} beyond this
        limit. Existing keys stay. An empty field sets no bound.
      </p>
      <div class="row fill">
        <TextInput label="Maximum size" placeholder="Such as 100MiB" value={size} onValue={setSize} />
        <TextInput label="Maximum keys" placeholder="Such as 10000" value={keys} onValue={setKeys} />
      </div>
      {present?.managed && (
        <Notice tone="warning" title="The Helm chart manages this limit">
          Its next upgrade sets it back, unless you change <code>prefixLimits</code>.
        </Notice>
      )}
    </Dialog>
  );
}

/** Unrounded, so that saving the form unchanged keeps the limit. */
function exactSize(bytes: number | null): string {
  const units = { GiB: 2 ** 30, GB: 1e9, MiB: 2 ** 20, MB: 1e6, KiB: 2 ** 10, kB: 1e3 };
  const [unit, factor] = Object.entries(units).find(([, each]) => (bytes ?? 0) % each === 0) ?? ['', 1];
  return bytes === null ? '' : `${bytes / factor}${unit}`;
}
