import { queryOf } from '../../lib/route.js';
import type { Connection } from '../../session/connection.js';
import type { Scope } from '../../session/permissions.js';
import type { TreeSource } from './tree-model.js';

interface LongPoll {
  readonly events: readonly { readonly changes?: readonly { readonly key: string }[] }[];
}

const entriesPerPage = 100;

/** One revision can delete a million keys. */
const sampleBytesMax = 256 * 1024;

/** Reads the state of the serving node, which costs the leader nothing and works without a quorum. */
export function treeSource(connection: Connection, { prefixes }: Scope): TreeSource {
  const watched = prefixes.map((prefix) => `&prefix=${encodeURIComponent(prefix)}`).join('');
  return {
    list: (prefix, after, signal) =>
      connection.client.page(prefix, {
        delimiter: '/',
        after,
        pageSize: entriesPerPage,
        keysOnly: true,
        level: 'stale',
        signal,
      }),
    changedKeys: async (since, signal) => {
      const path = `/watch${queryOf({ since, wait: '100ms', keysOnly: 'true', level: 'stale' })}${watched}`;
      const { events } = await connection.readAtMost(sampleBytesMax, signal, (client, until) =>
        client.request<LongPoll>('GET', path, { signal: until, timeoutMs: 2000 }),
      );
      return events.flatMap(({ changes = [] }) => changes.map(({ key }) => key));
    },
  };
}
