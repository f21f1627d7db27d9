import type { Deleted } from '../../../../src/shared/protocol/answers.js';
import { base64 } from '../../load/requests.js';
import type { Feature } from '../feature.js';
import type { Entry, Folder, Inputs } from '../inputs.js';
import { after, gives, leaves, writes } from '../job.js';
import type { Job } from '../job.js';
import { CONSISTENT, read } from '../requests.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';
import { overHttp } from '../ways.js';

type Level = 'consistent' | 'default' | 'stale';

export function keys(inputs: Inputs): Feature[] {
  const stored = (bytes: number): Folder => {
    const prefix = `${inputs.key('one')}/`;
    const last: Entry = [`${prefix}key`, inputs.text(bytes)];
    return { prefix, entries: [last], last };
  };
  const [small, large] = [stored(100), stored(100_000)];
  return [
    get('100 B', small, 'consistent'),
    get('100 B', small, 'default'),
    get('100 B', small, 'stale'),
    get('100 kB', large, 'consistent'),
    put('100 B', [inputs.key('put'), inputs.text(100)]),
    put('100 kB', [inputs.key('put'), inputs.text(100_000)]),
    deletion([inputs.key('deleted'), inputs.text(100)]),
  ];
}

function get(size: string, folder: Folder, level: Level): Feature {
  const [key, value] = folder.last;
  const isConsistent = level === 'consistent';
  return {
    name: isConsistent ? `get ${size}` : `get ${size} at level ${level}`,
    // The time of a short command varies most, and it is the one that users notice.
    pace: { ...paces.call, turns: isConsistent && size === '100 B' ? 11 : paces.call.turns },
    needs: [folder],
    ways: {
      ...overHttp((api) => gives(value, () => read(api, key, `level=${level}`))),
      client: ({ client }) => gives(value, () => client.get(key, { level })),
      ...(isConsistent && { raftctl: ({ ctl }) => ctl.prints(['get', key, CONSISTENT], value) }),
    },
    etcd: {
      gateway: (etcd) => gives(value, () => etcd.get(key, { serializable: !isConsistent })),
      etcdctl: ({ ctl }) => ctl.prints(['get', key], value),
    },
  };
}

function put(size: string, [key, value]: Entry): Feature {
  const command = (store: Store): Job =>
    after(
      () => store.put(key, 'earlier'),
      leaves(
        value,
        () => store.get(key),
        () => store.ctl.run(['put', key], value),
      ),
    );
  return {
    name: `put ${size}`,
    pace: paces.call,
    ways: {
      ...overHttp((api) => writes(() => api.json('PUT', `/key/${key}`, value))),
      client: ({ client }) => writes(() => client.put(key, value)),
      raftctl: command,
    },
    etcd: { gateway: (etcd) => writes(() => etcd.put(key, value)), etcdctl: command },
  };
}

function deletion([name, value]: Entry): Feature {
  const key = `${name}/key`;
  const deleting = (store: Store, run: () => Promise<unknown>): Job =>
    after(
      () => store.put(key, value),
      leaves(0, () => store.count(`${name}/`), run),
    );
  const command = (store: Store): Job => deleting(store, () => store.ctl.run(['del', key]));
  return {
    name: 'delete',
    pace: paces.call,
    ways: {
      ...overHttp((api, build) => deleting(build, () => api.json<Deleted>('DELETE', `/key/${key}`))),
      client: (build) => deleting(build, () => build.client.delete(key)),
      raftctl: command,
    },
    etcd: {
      gateway: (etcd) => deleting(etcd, () => etcd.call('kv/deleterange', { key: base64(key) })),
      etcdctl: command,
    },
  };
}
