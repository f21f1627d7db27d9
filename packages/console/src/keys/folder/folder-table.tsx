import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatBytes } from '../../lib/format.js';
import { hrefOf } from '../../lib/route.js';
import { ConcealedPreview } from '../../schemas/concealable.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import { Empty, Loaded } from '../../ui/notice.js';
import { Pager, rowsPerPage, Table, usePages } from '../../ui/table.js';
import { UserText } from '../../ui/user-text.js';
import { previewBytesMax } from '../previews.js';
import { Listing } from './listing.js';
import type { ListedEntry } from './listing.js';

export function FolderTable({ prefix }: { readonly prefix: string }): VNode {
  const { connection } = useSession();
  const pages = usePages<string>();
  const after = pages.cursor;
  const listing = useMemo(
    () => new Listing(connection, prefix, { after, pageSize: rowsPerPage }),
    [connection, prefix, after],
  );
  const poll = usePoll((signal) => listing.read(signal), [listing], 4000);
  const link = ({ kind, name }: ListedEntry): VNode => (
    <a class="clipped" href={hrefOf('keys', kind === 'key' ? { key: name } : { prefix: name })}>
      <UserText text={name.slice(prefix.length) || name} />
    </a>
  );
  return (
    <>
      {poll.data?.entries.some(({ kind, preview }) => kind === 'key' && preview === undefined) && (
        <p class="muted">
          A page stops loading values after {formatBytes(previewBytesMax)}. Open a key to see its value.
        </p>
      )}
      <div class="card key-values">
        <Loaded poll={poll}>
          {({ entries }) =>
            entries.length === 0 ? (
              <Empty icon="keys" title={after === undefined ? 'Nothing here' : 'No more keys'}>
                Keys appear as soon as they are written. A slash in a name makes a folder.
              </Empty>
            ) : (
              <Table
                label="Folder contents"
                rows={entries}
                keyOf={({ name }) => name}
                columns={{ Name: link, Value: valueCell }}
              />
            )
          }
        </Loaded>
        <Pager pages={pages} next={poll.data?.next ?? null} />
      </div>
    </>
  );
}

function valueCell({ kind, preview, isConcealed }: ListedEntry): VNode {
  if (isConcealed) {
    return <ConcealedPreview />;
  }
  return preview === undefined ? (
    <span class="muted">{kind === 'folder' ? 'Folder' : 'Not loaded'}</span>
  ) : (
    <UserText kind="text" text={preview} />
  );
}
