import { RaftdbClient } from '../../packages/client/src/index.js';
import type { FolderOptions } from '../../packages/client/src/index.js';
import { command } from './command.js';
import { atMost, median } from './figures.js';
import { withRaftdb } from './systems/raftdb.js';

const FOLDERS = 100;
const KEYS_PER_WRITE = 2000;

type Listing = FolderOptions & { readonly prefix: string };

/** The time of one page of `GET /key?delimiter=/`, for folders of many keys beside folders of one key. */
export const tree = command({ keys: 1_000_000, runs: 200 }, ({ keys, runs }) =>
  withRaftdb({ nodeCount: 1 }, async (cluster) => {
    const client = new RaftdbClient(await cluster.urls());
    try {
      await fillFolders(client, 'small/', FOLDERS);
      await fillFolders(client, 'large/', keys);
      await fillFolders(client, 'deleted/', keys / 10);
      const { revision } = await client.deletePrefix('deleted/');
      await client.delete('large/0/0');
      const [small, large] = ['folders of one key', `folders of ${keys / FOLDERS} keys`];
      const times = await timePages(client, runs, {
        [small]: { prefix: 'small/' },
        [large]: { prefix: 'large/' },
        'their second half, at an earlier revision': { prefix: 'large/', after: 'large/53/', revision },
        'keys in one folder': { prefix: 'large/7/' },
        [`the top level, beside ${keys / 10} deleted keys`]: { prefix: '', revision },
      });
      const ratio = (times[large]?.p50Ms ?? NaN) / (times[small]?.p50Ms ?? NaN);
      return { tables: { 'one page of': times }, goals: [atMost(2, `${large}: of one key`, ratio)] };
    } finally {
      await client.close();
    }
  }),
);

async function fillFolders(client: RaftdbClient, prefix: string, count: number): Promise<void> {
  const entryOf = (number: number): [string, number] => [`${prefix}${number % FOLDERS}/${number}`, number];
  for (let first = 0; first < count; first += KEYS_PER_WRITE) {
    await client.putMany(
      Array.from({ length: Math.min(KEYS_PER_WRITE, count - first) }, (_, index) => entryOf(first + index)),
    );
  }
}

/** The listings take turns, so that changes of the machine affect all alike. */
async function timePages(
  client: RaftdbClient,
  runs: number,
  listings: Readonly<Record<string, Listing>>,
): Promise<Record<string, { entries: number; p50Ms: number }>> {
  const rows = Object.entries(listings).map(([name, listing]) => ({
    name,
    listing,
    entries: 0,
    times: [] as number[],
  }));
  for (let run = 0; run < runs; run += 1) {
    for (const row of rows) {
      const { prefix, ...options } = row.listing;
      const startMs = performance.now();
      const page = await client.page(prefix, { ...options, delimiter: '/', keysOnly: true, pageSize: FOLDERS });
      row.times.push(performance.now() - startMs);
      row.entries = page.items.length + page.prefixes.length;
    }
  }
  return Object.fromEntries(rows.map(({ name, entries, times }) => [name, { entries, p50Ms: median(times) }]));
}
