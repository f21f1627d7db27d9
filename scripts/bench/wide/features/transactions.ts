import type { Incremented } from '../../../../src/shared/protocol/answers.js';
import type { BatchResult } from '../../../../src/shared/protocol/batches.js';
import { base64 } from '../../load/requests.js';
import type { Api } from '../api.js';
import type { Build } from '../build.js';
import { etcdPuts } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import { named } from '../inputs.js';
import type { Folder, Inputs } from '../inputs.js';
import { after, atOnce, gives, leaves, rises, writes } from '../job.js';
import type { Job } from '../job.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';
import { overHttp, startAndRest } from '../ways.js';

const UPDATES = 64;

export function transactions(inputs: Inputs): Feature[] {
  return [
    ...[2, 128].map((size) => transaction(size, inputs.folder('txn', size))),
    batch(inputs.folder('batch', 128)),
    increment(inputs.key('counter')),
    updates(inputs.key('updated')),
  ];
}

function transaction(size: number, { prefix, entries }: Folder): Feature {
  const absent = `${prefix}absent`;
  const ours = { if: [{ key: absent, exists: false }], then: putsOf(entries) };
  const theirs = { compare: [{ key: base64(absent), target: 'VERSION', version: 0 }], ...etcdPuts(entries) };
  const script = `version("${absent}") = "0"\n\n${entries.map((entry) => `put ${entry.join(' ')}\n`).join('')}\n\n`;
  const succeeds = (run: () => Promise<{ readonly succeeded?: boolean }>): Job =>
    gives(true, async () => (await run()).succeeded);
  const command = (store: Store, input: string): Job =>
    after(
      () => store.clear(prefix),
      leaves(
        entries.length,
        () => store.count(prefix),
        () => store.ctl.run(['txn'], input),
      ),
    );
  return {
    name: `txn of ${named(size)} puts`,
    pace: paces.call,
    ways: {
      ...overHttp((api) => succeeds(() => api.json('POST', '/txn', ours))),
      client: ({ client }) => succeeds(() => client.txn(ours)),
      raftctl: (build) => command(build, JSON.stringify(ours)),
    },
    etcd: { gateway: (etcd) => succeeds(() => etcd.call('kv/txn', theirs)), etcdctl: (etcd) => command(etcd, script) },
  };
}

function batch({ entries }: Folder): Feature {
  const [ours, theirs] = [{ operations: putsOf(entries) }, etcdPuts(entries)];
  const revisions = (run: () => Promise<readonly { readonly revision?: number }[]>): Job =>
    gives(entries.length, async () => (await run()).filter(({ revision }) => revision !== undefined).length);
  return {
    name: 'batch of 128 puts',
    pace: paces.call,
    ways: {
      ...overHttp((api) =>
        revisions(async () => (await api.json<{ results: BatchResult[] }>('POST', '/batch', ours)).results),
      ),
      client: ({ client }) => revisions(() => Promise.all(entries.map((entry) => client.put(...entry)))),
    },
    etcd: { gateway: (etcd) => writes(() => etcd.write('kv/txn', theirs)) },
  };
}

function increment(key: string): Feature {
  const request = (api: Api): Job =>
    rises(async () => (await api.json<Incremented>('POST', `/increment/${key}`)).value);
  return {
    name: 'increment',
    pace: paces.call,
    ways: {
      ...overHttp(request),
      ...startAndRest(request),
      client: ({ client }) => rises(async () => (await client.increment(key)).value),
      raftctl: ({ ctl }) => rises(async () => Number(await ctl.run(['increment', key]))),
      'REST put': (build) => writes(() => build.put(`${key}/put`, 1)),
    },
    against: { REST: 'REST put' },
  };
}

function updates(key: string): Feature {
  const updating = (build: Build, callers: number): Job => {
    const call = async (): Promise<void> => {
      for (let done = 0; done < UPDATES / callers; done += 1) {
        await build.client.update<number>(key, (count = 0) => count + 1);
      }
    };
    return after(
      () => build.put(key, 0),
      leaves(
        UPDATES,
        () => build.get(key),
        () => atOnce(callers, call),
      ),
    );
  };
  return {
    name: `${UPDATES} concurrent updates of one key`,
    pace: paces.command,
    ways: { client: (build) => updating(build, UPDATES), 'in sequence': (build) => updating(build, 1) },
    against: { client: 'in sequence' },
  };
}

function putsOf(entries: Folder['entries']): { op: 'put'; key: string; value: string }[] {
  return entries.map(([key, value]) => ({ op: 'put', key, value }));
}
