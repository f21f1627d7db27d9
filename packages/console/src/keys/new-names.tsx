import type { VNode } from 'preact';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { Table } from '../ui/table.js';
import { UserText } from '../ui/user-text.js';
import type { Selection } from './tree/key-tree.js';

const examplesMax = 3;

/** The names that a copy or move would give to a key, or to the first keys of a folder. */
export function NewNames({ kind, name, to }: Selection & { readonly to: string }): VNode {
  const { client } = useSession();
  const load = async (signal: AbortSignal): Promise<readonly string[]> => {
    const options = { pageSize: examplesMax + 1, keysOnly: true, level: 'stale', signal } as const;
    return kind === 'key' ? [] : (await client.page(name, options)).items.map(({ key }) => key);
  };
  const { data: keys = [] } = usePoll(load, [], 4000);
  return (
    <div class="card">
      <Table
        label="New names"
        rows={keys.length === 0 ? [name] : keys.slice(0, examplesMax)}
        keyOf={(key) => key}
        columns={{
          From: (key) => <UserText text={key} />,
          To: (key) => <UserText text={to + key.slice(name.length)} />,
        }}
      />
      {keys.length > examplesMax && (
        <p class="footnote muted">The other keys of the folder are named in the same way.</p>
      )}
    </div>
  );
}
