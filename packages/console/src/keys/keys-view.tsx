import type { VNode } from 'preact';
import { hrefOf } from '../lib/route.js';
import { CoveringSchemas } from '../schemas/covering-schemas.js';
import { useSchemas } from '../schemas/use-schemas.js';
import { useSession } from '../session/session.js';
import { useRemembered } from '../session/use-remembered.js';
import { DialogButton } from '../ui/dialog.js';
import { TextInput } from '../ui/fields.js';
import { Icon } from '../ui/icon.js';
import { UserText } from '../ui/user-text.js';
import { NewKeyDialog } from './editor/new-key-dialog.js';
import { FolderPanel } from './folder/folder-panel.js';
import { KeyPanel } from './key-panel.js';
import { folderOf, foldersAbove } from './names.js';
import { KeyTree } from './tree/key-tree.js';
import type { Selection } from './tree/key-tree.js';

export function KeysView({ query }: { readonly query: URLSearchParams }): VNode {
  const { permissions } = useSession();
  const [filter, setFilter] = useRemembered('Keys filter');
  // Keys can be edited without this list, so only the view of schemas reports its errors.
  const { data: schemas = [] } = useSchemas();
  const key = query.get('key');
  const selection: Selection = key ? { kind: 'key', name: key } : { kind: 'folder', name: query.get('prefix') ?? '' };
  const { kind, name } = selection;
  const place = permissions.writablePlace(folderOf(name));
  return (
    <>
      <div class="row">
        <h1 class="grow">Keys</h1>
        {place !== null && (
          <DialogButton class="primary" dialog={(close) => <NewKeyDialog place={place} onClose={close} />}>
            <Icon name="add" />
            New key
          </DialogButton>
        )}
      </div>
      <div class={`browser shows-${kind}`}>
        <section class="card tree-pane" aria-label="Key tree">
          <TextInput
            label="Filter by prefix"
            placeholder="Filter by prefix"
            isLabelHidden
            value={filter}
            onValue={setFilter}
          />
          <KeyTree filter={filter} selection={selection} />
        </section>
        <section class="card padded stack" aria-label="Selection">
          <div class="row bottom selection-heading">
            {name !== '' && <Breadcrumbs name={name} />}
            <CoveringSchemas schemas={schemas} scope={key ? { key } : { prefix: name }} />
          </div>
          {kind === 'key' ? (
            <KeyPanel key={name} name={name} showsHistory={query.get('tab') === 'history'} />
          ) : (
            <FolderPanel key={name} prefix={name} query={query} onFilter={setFilter} />
          )}
        </section>
      </div>
    </>
  );
}

function Breadcrumbs({ name }: { readonly name: string }): VNode {
  const folders = foldersAbove(name.slice(0, -1));
  return (
    <div class="breadcrumbs grow">
      <a href={hrefOf('keys')}>All keys</a>
      <h2 {...(name.length > 120 && { class: 'long', tabIndex: 0 })}>
        {folders.map((prefix, index) => (
          <a href={hrefOf('keys', { prefix })}>
            <UserText text={prefix.slice(folders[index - 1]?.length)} />
          </a>
        ))}
        <UserText text={name.slice(folders.at(-1)?.length)} />
      </h2>
    </div>
  );
}
