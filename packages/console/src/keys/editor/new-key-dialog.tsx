import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hrefOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { TextInput } from '../../ui/fields.js';
import { alreadySaved, saveKey } from '../stored-key.js';
import { ValueField } from './value-field.js';

export function NewKeyDialog({ place, onClose }: Closable & { readonly place: string }): VNode {
  const { client } = useSession();
  const [name, setName] = useState(place);
  const [text, setText] = useState('');
  const [ttl, setTtl] = useState('');
  const run = async (): Promise<void> => {
    const result = await saveKey(client, name, { base: null, text, lifetime: { ttl: ttl.trim() || undefined } });
    if (result.kind === 'conflict') {
      const advice = alreadySaved(result.current, text) ?? 'Choose another name, or edit it from the tree.';
      throw new Error(`This key exists. ${advice}`);
    }
    location.hash = hrefOf('keys', { key: name });
    onClose();
  };
  return (
    <Dialog title="New key" submit={{ label: 'Create key', run }} onClose={onClose}>
      <TextInput label="Name" placeholder="app/config" required value={name} onValue={setName} />
      <ValueField text={text} onText={setText} />
      <TextInput label="Time to live (optional)" placeholder="30s, 5m, 12h or 7d" value={ttl} onValue={setTtl} />
    </Dialog>
  );
}
