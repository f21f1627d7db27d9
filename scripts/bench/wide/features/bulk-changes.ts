import assert from 'node:assert/strict';
import type { Api } from '../api.js';
import type { Build } from '../build.js';
import type { Feature } from '../feature.js';
import { named } from '../inputs.js';
import type { Folder, Inputs } from '../inputs.js';
import { after, checked, inParts, leaves } from '../job.js';
import type { Job } from '../job.js';
import { list } from '../requests.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';
import { overHttp, startAndRest } from '../ways.js';

export function bulkChanges(inputs: Inputs): Feature[] {
  const sized = <Result>(sizes: number[], feature: (size: number, folder: Folder) => Result): Result[] =>
    sizes.map((size) => feature(size, inputs.folder('bulk', size)));
  return [
    ...sized([50, 10_000], (size, folder) => [copy('cp', size, folder), copy('mv', size, folder)]).flat(),
    ...sized([100, 10_000], rollback),
    ...sized([100, 100_000], importing),
    ...sized([100, 20_000], deletion),
  ];
}

function copy(verb: 'cp' | 'mv', size: number, { prefix, entries }: Folder): Feature {
  const target = `copy-${prefix}`;
  const copying = (build: Build, run: () => Promise<unknown>): Job =>
    after(
      () => build.fill(entries),
      checked(run, async () => {
        assert.deepEqual(
          [await build.clear(target), await build.clear(prefix)],
          [entries.length, verb === 'cp' ? entries.length : 0],
        );
      }),
    );
  // The conditional transactions that a safe copy needs, each of the largest size.
  const transact = async (api: Api): Promise<void> =>
    inParts(await list(api, prefix), { size: verb === 'cp' ? 128 : 64, callers: 1 }, (part) =>
      api.json('POST', '/txn', {
        if: part.flatMap(({ key, modRevision }) => [
          { key, modRevision },
          { key: `copy-${key}`, exists: false },
        ]),
        then: part.flatMap(({ key, value }) => [
          { op: 'put', key: `copy-${key}`, value },
          ...(verb === 'mv' ? [{ op: 'delete', key }] : []),
        ]),
      }),
    );
  const args = [verb, '--prefix', prefix, target, ...(size > 64 ? ['--in-steps'] : [])];
  return {
    name: `${verb} of ${named(size)} keys`,
    pace: size > 1000 ? paces.once : paces.command,
    ways: {
      raftctl: (build) => copying(build, () => build.ctl.run(args)),
      ...startAndRest((api, build) => copying(build, () => transact(api))),
    },
  };
}

function rollback(size: number, folder: Folder): Feature {
  const { prefix, entries, last } = folder;
  return {
    name: `rollback of ${named(size)} keys`,
    pace: size > 1000 ? paces.once : paces.command,
    ways: {
      raftctl(build) {
        let revision = 0;
        const remove = async (): Promise<void> => {
          await build.fill(entries);
          ({ revision } = await build.put(...last));
          await build.clear(prefix);
        };
        return after(
          remove,
          fills(build, folder, () => build.ctl.run(['rollback', '--prefix', prefix, `--to=${revision}`])),
        );
      },
      'raftctl import': (build) => importsFile(build, folder),
    },
    against: { raftctl: 'raftctl import' },
  };
}

function importing(size: number, folder: Folder): Feature {
  const overRest = (store: Store): Job => fills(store, folder, () => store.fill(folder.entries));
  return {
    name: `import of ${named(size)} keys`,
    pace: size > 1000 ? paces.once : paces.command,
    ways: {
      REST: overRest,
      ...startAndRest((_, build) => overRest(build)),
      raftctl: (build) => importsFile(build, folder),
    },
    etcd: { gateway: overRest },
  };
}

function deletion(size: number, { prefix, entries }: Folder): Feature {
  const deleting = (store: Store, run: () => Promise<unknown>): Job =>
    after(
      () => store.fill(entries),
      leaves(0, () => store.count(prefix), run),
    );
  const command = (store: Store): Job => deleting(store, () => store.ctl.run(['del', '--prefix', prefix]));
  return {
    name: `delete a prefix of ${named(size)} keys`,
    pace: size > 1000 ? paces.once : paces.call,
    ways: {
      ...overHttp((api, build) => deleting(build, () => build.clear(prefix, api))),
      client: (build) => deleting(build, () => build.client.deletePrefix(prefix)),
      raftctl: command,
    },
    etcd: { gateway: (etcd) => deleting(etcd, () => etcd.clear(prefix)), etcdctl: command },
  };
}

function importsFile(build: Build, folder: Folder): Job {
  build.ctl.writeJson('import.json', Object.fromEntries(folder.entries));
  return fills(build, folder, () => build.ctl.run(['import', 'import.json']));
}

/** A job that must write all keys of the folder, which are deleted after each run. */
function fills(store: Store, { prefix, entries, last }: Folder, run: () => Promise<unknown>): Job {
  return leaves([last[1], entries.length], async () => [await store.get(last[0]), await store.clear(prefix)], run);
}
