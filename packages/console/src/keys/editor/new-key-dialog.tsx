import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hrefOf } from '../../lib/route.js';
import { typeOf } from '../../lib/value.js';
import { visibleText } from '../../lib/visible-text.js';
import { useSession } from '../../session/session.js';
import { Dialog } from '../../ui/dialog.js';
import type { Closable } from '../../ui/dialog.js';
import { TextInput } from '../../ui/fields.js';
import type { Action } from '../../ui/use-action.js';
import { UserText } from '../../ui/user-text.js';
import { FileField } from '../files/file-field.js';
import type { Upload } from '../files/file-field.js';
import { folderOf } from '../names.js';
import { alreadySaved, saveKey } from '../stored-key.js';
import { inMode, jsonOf } from './content.js';
import type { Content } from './content.js';
import { SaveAsText, ValueField } from './value-field.js';

const fileTypes = { JSON: 'a JSON value', string: 'a string', bytes: 'bytes' };

export function NewKeyDialog({ place, onClose }: Closable & { readonly place: string }): VNode {
  const { client } = useSession();
  const [name, setName] = useState(place);
  const [content, setContent] = useState<Content>({ mode: 'json', text: '' });
  const [upload, setUpload] = useState<Upload | null>(null);
  const [ttl, setTtl] = useState('');
  const [refusal, setRefusal] = useState<unknown>();
  const create = async (typed: Content): Promise<void> => {
    if (name.endsWith('/')) {
      throw new Error('This is the name of a folder. Add the name of the key after the slash.');
    }
    const write = { base: null, lifetime: { ttl: ttl.trim() || undefined }, ...(upload ?? { value: jsonOf(typed) }) };
    const result = await saveKey(client, name, write).catch((error: unknown) => {
      setRefusal(error);
      throw error;
    });
    if (result.kind === 'conflict') {
      const advice = alreadySaved(result.current, write) ?? 'Choose another name, or edit it from the tree.';
      throw new Error(`This key exists. ${advice}`);
    }
    location.hash = hrefOf('keys', { key: name });
    onClose();
  };
  const remedy = ({ error, run }: Action): VNode => (
    <SaveAsText
      error={error}
      onClick={() => {
        const asText = inMode(content, 'text');
        setContent(asText);
        run(() => create(asText));
      }}
    />
  );
  const onUpload = (chosen: Upload | null, fileName: string): void => {
    setUpload(chosen);
    setName((typed) => (typed === folderOf(typed) ? typed + fileName : typed));
  };
  return (
    <Dialog
      title="New key"
      isDirty={content.text !== ''}
      submit={{ label: 'Create key', run: () => create(content), remedy }}
      onClose={onClose}
    >
      <TextInput label="Name" placeholder="app/config" required value={name} onValue={setName} />
      {visibleText(name, 'name') !== name && (
        <p class="muted">
          The name has invisible characters: <UserText text={name} />
        </p>
      )}
      {upload === null && (
        <ValueField
          content={content}
          error={refusal}
          onContent={setContent}
          onMode={(mode) => {
            setContent(inMode(content, mode));
          }}
        />
      )}
      <FileField label={upload ? 'File' : 'Or upload a file'} onUpload={onUpload} />
      {upload && <p class="muted">The file is saved as {fileTypes[typeOf(upload.value)]}.</p>}
      <TextInput label="Time to live (optional)" placeholder="30s, 5m, 12h or 7d" value={ttl} onValue={setTtl} />
    </Dialog>
  );
}
