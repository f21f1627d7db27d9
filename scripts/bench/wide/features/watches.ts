import { base64 } from '../../load/requests.js';
import { rangeOf } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import { named } from '../inputs.js';
import type { Entry, Folder, Inputs } from '../inputs.js';
import { gives, inParts, times } from '../job.js';
import type { Job } from '../job.js';
import { CONSISTENT, tallyList } from '../requests.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';
import { clientWatcher, etcdWatcher, restWatcher } from '../watchers.js';
import type { Watcher } from '../watchers.js';
import { overHttp } from '../ways.js';
import { oncePerStore } from './history.js';

export function watches(inputs: Inputs, many: Folder): Feature[] {
  return [
    ...[1, 100, 1000].map((size) => fanOut(size, inputs.about(size), [inputs.key('watched'), inputs.text(100)])),
    initial(many),
    catchUp(inputs.folder('missed', 10_000)),
  ];
}

/** From a put until each watcher of its key has the value. */
function fanOut(size: number, count: number, [name, text]: Entry): Feature {
  const watching = async (store: Store, key: string, watcher: Watcher): Promise<Job> => {
    let [puts, arrived, value] = [0, 0, ''];
    let done = Promise.withResolvers<number>();
    const onValues = (values: readonly unknown[]): void => {
      if (values.includes(value) && (arrived += 1) === count) {
        done.resolve(arrived);
      }
    };
    const closers: (() => void)[] = [];
    await inParts(times(count, String), { size: 1, callers: 50 }, async () => closers.push(await watcher(onValues)));
    const run = async (): Promise<number> => {
      [puts, arrived, value, done] = [puts + 1, 0, `${text}${puts}`, Promise.withResolvers()];
      await store.put(key, value);
      return done.promise;
    };
    return {
      ...gives(count, run),
      close: () =>
        closers.map((close) => {
          close();
        }),
    };
  };
  return {
    name: `put until ${named(size)} ${size === 1 ? 'watcher has' : 'watchers have'} it`,
    pace: { ...paces.call, warmUps: 3 },
    ways: {
      REST: (build) => watching(build, `${name}/rest`, restWatcher(build.rest, `key=${name}/rest`)),
      proxy: (build) => watching(build, `${name}/proxy`, restWatcher(build.proxy, `key=${name}/proxy`)),
      client: (build) => watching(build, name, clientWatcher(build.client, { keys: [name], initial: true })),
    },
    etcd: { gateway: (etcd) => watching(etcd, name, etcdWatcher(etcd, { key: base64(name) })) },
  };
}

function initial(folder: Folder): Feature {
  const { prefix, entries, last } = folder;
  return {
    name: 'watch that begins with 100,000 keys',
    pace: paces.long,
    needs: [folder],
    ways: {
      ...overHttp((api) => receives(folder, restWatcher(api, `prefix=${prefix}&initial=true`))),
      client: ({ client }) => receives(folder, clientWatcher(client, { prefixes: [prefix], initial: true })),
      raftctl: ({ ctl }) => ctl.streams(['watch', '--prefix', prefix, '--initial'], prefix, entries.length),
      'REST list': ({ rest }) => gives([entries.length, last[1]], () => tallyList(rest, prefix)),
      'raftctl get': ({ ctl }) => ctl.prints(['get', '--prefix', prefix, CONSISTENT], prefix, entries.length),
    },
    against: { REST: 'REST list', raftctl: 'raftctl get' },
  };
}

function catchUp(folder: Folder): Feature {
  const { prefix, entries, last } = folder;
  const since = oncePerStore(async (store) => {
    const { revision } = await store.put('mark', 'mark');
    await store.fill(entries.slice(0, -1));
    await store.put(...last);
    return revision;
  });
  return {
    name: 'watch catches up 10,000 changes',
    pace: paces.command,
    ways: {
      ...overHttp(async (api, build) =>
        receives(folder, restWatcher(api, `prefix=${prefix}&since=${await since(build)}`)),
      ),
      client: async (build) =>
        receives(folder, clientWatcher(build.client, { prefixes: [prefix], since: await since(build) })),
      raftctl: async (build) =>
        build.ctl.streams(['watch', '--prefix', prefix, `--since=${await since(build)}`], prefix, entries.length),
    },
    etcd: {
      gateway: async (etcd) =>
        receives(folder, etcdWatcher(etcd, { ...rangeOf(prefix), start_revision: (await since(etcd)) + 1 })),
      etcdctl: async (etcd) =>
        etcd.ctl.streams(['watch', '--prefix', prefix, `--rev=${(await since(etcd)) + 1}`], prefix, entries.length),
    },
  };
}

/** From opening a watch until it has the last value of the folder, which must follow all others. */
function receives({ entries, last }: Folder, watcher: Watcher): Job {
  return gives(entries.length, async () => {
    const done = Promise.withResolvers<number>();
    let count = 0;
    const close = await watcher((values) => {
      count += values.length;
      if (values.at(-1) === last[1]) {
        done.resolve(count);
      }
    });
    return done.promise.finally(close);
  });
}
