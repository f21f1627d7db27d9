import type { VNode } from 'preact';
import { hasCode } from 'raftdb-client';
import type { RaftdbClient } from 'raftdb-client';
import { previewBytesMax, previewOf, transferBytesOf } from '../keys/previews.js';
import { readKey } from '../keys/stored-key.js';
import type { StoredKey } from '../keys/stored-key.js';
import { hrefOf } from '../lib/route.js';
import { ConcealedPreview } from '../schemas/concealable.js';
import { Concealment } from '../schemas/concealment.js';
import type { Visibility } from '../schemas/concealment.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Closable } from '../ui/dialog.js';
import { ErrorNotice } from '../ui/notice.js';
import { Pager, Table, usePages } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';

/** Each value takes a request. */
const keysPerPage = 10;

/** The keys and locks of a lease. Values are read when the names on the page change. */
export function LeaseKeys({ keys, onClose }: Closable & { readonly keys: readonly string[] }): VNode {
  const { client } = useSession();
  const pages = usePages<number>();
  const until = (pages.cursor ?? 0) + keysPerPage;
  const names = keys.slice(pages.cursor, until);
  const { data, error } = usePoll((signal) => readKeys(client, names, signal), [JSON.stringify(names)], null);
  const link = (key: string): VNode => (
    <a href={hrefOf('keys', { key })} onClick={onClose}>
      <UserText text={key} />
    </a>
  );
  return (
    <div class="card">
      <ErrorNotice error={error} />
      <Table
        label="Attached keys"
        rows={names}
        keyOf={(key) => key}
        columns={{ Key: link, Value: (key) => data && valueCell(data.found.get(key), data.visibilityOf(key)) }}
      />
      <Pager pages={pages} next={until < keys.length ? until : null} />
    </div>
  );
}

async function readKeys(
  client: RaftdbClient,
  names: readonly string[],
  signal: AbortSignal,
): Promise<{ found: Map<string, StoredKey | null>; visibilityOf: (key: string) => Visibility }> {
  const found = new Map<string, StoredKey | null>();
  let bytes = 0;
  for (const name of names) {
    try {
      const stored: StoredKey | null =
        bytes < previewBytesMax ? await readKey(client, name, { level: 'stale', signal }) : null;
      bytes += transferBytesOf(stored?.value ?? '');
      found.set(name, stored);
    } catch (error) {
      if (!hasCode(error, 'FORBIDDEN')) {
        throw error;
      }
    }
  }
  return { found, visibilityOf: await new Concealment().read(client, 0, signal) };
}

function valueCell(stored: StoredKey | null | undefined, visibility: Visibility): VNode {
  if (!stored) {
    return <span class="muted">Not loaded</span>;
  }
  if (visibility !== 'visible') {
    return <ConcealedPreview />;
  }
  const isLock = stored.lock !== undefined;
  return (
    <span class="row">
      {isLock && <span class="badge accent">lock</span>}
      {!(isLock && stored.value === 'null') && <UserText kind="text" text={previewOf(stored.value)} />}
    </span>
  );
}
