import type { History } from '../../../../src/shared/protocol/answers.js';
import type { Api } from '../api.js';
import { rangeOf } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import type { Folder, Inputs } from '../inputs.js';
import { gives, inParts, times } from '../job.js';
import { consistent, read, tally, tallyList } from '../requests.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';
import { overHttp } from '../ways.js';

export function history(inputs: Inputs): Feature[] {
  return [
    ...versions(inputs.key('past'), inputs.text(100), inputs.about(1000)),
    pastListing(inputs.folder('past', 10_000)),
  ];
}

function versions(key: string, first: string, count: number): Feature[] {
  const firstRevision = oncePerStore(async (store) => {
    const { revision } = await store.put(key, first);
    const later = times(count - 1, (index) => `${first}${index}`);
    await inParts(later, { size: 1, callers: 32 }, ([value = '']) => store.put(key, value));
    return revision;
  });
  const changes = async (api: Api): Promise<unknown> => {
    const page = await api.json<History>('GET', `/key/${key}?history=true&limit=1000&level=consistent`);
    return [page.changes.length, page.changes.at(-1)?.value];
  };
  return [
    {
      name: 'get 1,000 versions back',
      pace: paces.call,
      ways: {
        ...overHttp((api, build) =>
          firstRevision(build).then((revision) =>
            gives(first, () => read(api, key, `revision=${revision}&level=consistent`)),
          ),
        ),
        client: (build) =>
          firstRevision(build).then((revision) =>
            gives(first, () => build.client.get(key, { revision, ...consistent })),
          ),
      },
      etcd: {
        gateway: (etcd) => firstRevision(etcd).then((revision) => gives(first, () => etcd.get(key, { revision }))),
      },
    },
    {
      name: 'history of 1,000 versions',
      pace: paces.call,
      setUp: (build) => firstRevision(build).then(() => () => undefined),
      ways: {
        ...overHttp((api) => gives([count, first], () => changes(api))),
        client: ({ client }) => gives([count, first], () => tally(client.history(key, consistent))),
        raftctl: ({ ctl }) => ctl.prints(['history', key], first, count),
      },
      etcd: {
        // etcd has no history but that of a watch.
        etcdctl: async (etcd) => etcd.ctl.streams(['watch', key, `--rev=${await firstRevision(etcd)}`], first, count),
      },
    },
  ];
}

function pastListing({ prefix, entries, last }: Folder): Feature {
  const expected = [entries.length, last[1]];
  const earlier = oncePerStore(async (store) => {
    await store.fill(entries);
    const { revision } = await store.put(...last);
    await store.fill(entries.map(([key]) => [key, 'replaced']));
    return revision;
  });
  return {
    name: 'list 10,000 keys at a past revision',
    pace: paces.command,
    ways: {
      ...overHttp((api, build) =>
        earlier(build).then((revision) =>
          gives(expected, () => tallyList(api, prefix, `revision=${revision}&level=consistent`)),
        ),
      ),
      client: (build) =>
        earlier(build).then((revision) =>
          gives(expected, () => tally(build.client.list(prefix, { revision, ...consistent }))),
        ),
    },
    etcd: {
      async gateway(etcd) {
        const range = { ...rangeOf(prefix), revision: await earlier(etcd) };
        return gives(expected, () => etcd.values(range).then((values) => [values.length, values.at(-1)]));
      },
    },
  };
}

/** Lets the ways of a store share writes, and the revision that those return. */
export function oncePerStore(write: (store: Store) => Promise<number>): (store: Store) => Promise<number> {
  const revisions = new Map<Store, Promise<number>>();
  return (store) => {
    const revision = revisions.get(store) ?? write(store);
    revisions.set(store, revision);
    return revision;
  };
}
