import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { Deletion } from '../../../../../src/shared/protocol/answers.js';
import { formatTime, plural, unknown } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { visibleText } from '../../lib/visible-text.js';
import { useSession } from '../../session/session.js';
import { RowButton } from '../../ui/dialog-host.js';
import { Empty, ErrorNotice, Notice } from '../../ui/notice.js';
import { PagedTable } from '../../ui/table.js';
import { UserText } from '../../ui/user-text.js';
import { newSearch } from '../folder/search.js';
import { useSearch } from '../folder/use-search.js';
import type { Selection } from '../tree/key-tree.js';
import { deletedKeys } from './deletions.js';
import { RestoreDialog } from './restore-dialog.js';

/** A deleted key, or a folder with deleted keys. */
interface Row extends Selection {
  readonly keyCount: number;
  readonly latest: Deletion;
}

/** The deleted keys and subfolders of a folder. With a text, the deleted keys that match it, if there are any. */
export function DeletedKeys({ prefix, text }: { readonly prefix: string; readonly text: string }): VNode {
  const { permissions } = useSession();
  // The permission for a single key does not allow this listing.
  const { poll, search, rest } = useSearch(() =>
    newSearch(deletedKeys, { ...permissions.scope(prefix), keys: [] }, text),
  );
  const rows = useMemo(() => rowsOf(search.matches, text === '' ? prefix : null), [search]);
  const canWrite = ({ kind, name }: Selection): boolean =>
    kind === 'key' ? permissions.canWrite(name) : permissions.canWritePrefix(name);
  const restoreButton = (selection: Selection, label: string): VNode | false =>
    canWrite(selection) && (
      <RowButton dialog={(close) => <RestoreDialog kind={selection.kind} name={selection.name} onClose={close} />}>
        {label}
        <span class="visually-hidden"> {visibleText(selection.name, 'name')}</span>
      </RowButton>
    );
  const link = ({ kind, name, keyCount }: Row): VNode => (
    <>
      <a href={hrefOf('keys', kind === 'key' ? { key: name, tab: 'history' } : { prefix: name, tab: 'deleted' })}>
        <UserText text={name} />
      </a>
      {kind === 'folder' && <div class="muted">{plural(keyCount, 'deleted key')}</div>}
    </>
  );
  return (
    <>
      <ErrorNotice error={poll.error} />
      {rows.length > 0 && (
        <>
          <div class="row">
            <strong class="grow">{plural(search.matches.length, 'deleted key')}</strong>
            {text === '' && prefix.endsWith('/') && restoreButton({ kind: 'folder', name: prefix }, 'Restore folder')}
          </div>
          <div class="card">
            <PagedTable
              label="Deleted keys"
              rows={rows}
              keyOf={({ kind, name }) => kind + name}
              columns={{ Name: link, Deleted, Actions: (row) => restoreButton(row, 'Restore') }}
            />
          </div>
        </>
      )}
      {rest && (
        <Notice tone="warning" title="There are more deleted keys">
          {rest}
        </Notice>
      )}
      {rows.length === 0 && text === '' && !poll.error && <Nothing isLoading={!poll.data} />}
    </>
  );
}

/** @param folder - Its subfolders get one row each. Null: each key has its own. */
function rowsOf(deletions: readonly Deletion[], folder: string | null): Row[] {
  const rows: Row[] = [];
  for (const deletion of deletions) {
    const { key } = deletion;
    const end = folder === null ? 0 : key.indexOf('/', folder.length) + 1;
    const place: Selection = end === 0 ? { kind: 'key', name: key } : { kind: 'folder', name: key.slice(0, end) };
    const { keyCount = 0, latest = deletion } = (rows.at(-1)?.name === place.name ? rows.pop() : undefined) ?? {};
    rows.push({ ...place, keyCount: keyCount + 1, latest: latest.revision > deletion.revision ? latest : deletion });
  }
  return rows;
}

function Deleted({ latest: { time, token } }: Row): VNode {
  return (
    <>
      {time === null ? unknown : formatTime(time)}
      {token !== null && <div class="muted">by {token}</div>}
    </>
  );
}

function Nothing({ isLoading }: { readonly isLoading: boolean }): VNode {
  return isLoading ? (
    <p class="empty">Loading…</p>
  ) : (
    <Empty icon="keys" title="No deleted keys">
      This lists the permanent keys whose deletion is still in the history. Earlier ones may be in a backup.
    </Empty>
  );
}
