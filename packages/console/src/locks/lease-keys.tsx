import type { VNode } from 'preact';
import { hasCode } from 'raftdb-client';
import { previewBytesMax, previewOf, transferBytesOf } from '../keys/previews.js';
import { followKey } from '../keys/stored-key.js';
import type { StoredKey } from '../keys/stored-key.js';
import { hrefOf } from '../lib/route.js';
import { ConcealedPreview } from '../schemas/concealable.js';
import { readVisibility } from '../schemas/concealment.js';
import type { Visibility } from '../schemas/concealment.js';
import { useSession } from '../session/session.js';
import type { Session } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Closable } from '../ui/dialog.js';
import { ErrorNotice } from '../ui/notice.js';
import { Pager, Table, usePages } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';

/** Each value takes a request. */
const keysPerPage = 10;

interface Values {
  /** Null for a key that was deleted. A key that was not read is missing. */
  readonly found: ReadonlyMap<string, StoredKey | null>;
  readonly visibilityOf: (key: string) => Visibility;
}

/** The keys and locks of a lease, with their current values. */
export function LeaseKeys({ keys, onClose }: Closable & { readonly keys: readonly string[] }): VNode {
  const session = useSession();
  const pages = usePages<number>();
  const until = (pages.cursor ?? 0) + keysPerPage;
  const names = keys.slice(pages.cursor, until);
  const { data, error } = usePoll<Values>(
    (signal, previous) => readValues(session, names, previous, signal),
    [JSON.stringify(names)],
    4000,
  );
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
        columns={{
          Key: link,
          Value: (key) => data && error === undefined && valueCell(data.found.get(key), data.visibilityOf(key)),
        }}
      />
      <Pager pages={pages} next={until < keys.length ? until : null} />
    </div>
  );
}

async function readValues(
  { client, permissions }: Session,
  names: readonly string[],
  previous: Values | undefined,
  signal: AbortSignal,
): Promise<Values> {
  const found = new Map<string, StoredKey | null>();
  let bytes = 0;
  for (const name of names) {
    if (bytes >= previewBytesMax) {
      break;
    }
    try {
      const known = permissions.canList(name) ? previous?.found.get(name) : null;
      const stored = await followKey(client, name, { known, signal });
      bytes += transferBytesOf(stored?.value ?? '');
      found.set(name, stored);
    } catch (error) {
      if (!hasCode(error, 'FORBIDDEN')) {
        throw error;
      }
    }
  }
  return { found, visibilityOf: await readVisibility(client, [...found.values()], signal) };
}

function valueCell(stored: StoredKey | null | undefined, visibility: Visibility): VNode {
  if (!stored) {
    return <span class="muted">{stored === null ? 'Deleted' : 'Not loaded'}</span>;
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
