import type { Erased } from '../../../../src/shared/protocol/answers.js';
import type { Build } from '../build.js';
import type { Feature } from '../feature.js';
import type { Folder, Inputs } from '../inputs.js';
import { after, leaves, rises, writes } from '../job.js';
import type { Job } from '../job.js';
import { tally } from '../requests.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';

export function erases(inputs: Inputs, many: Folder): Feature[] {
  const [key, value] = [inputs.key('erased'), inputs.text(100)];
  const overwrite = async (store: Store): Promise<number> => {
    await store.put(key, value);
    return (await store.put(key, 'replaced')).revision;
  };
  const erasing = (build: Build, erase: () => Promise<Erased>): Job =>
    after(
      () => overwrite(build),
      rises(async () => (await erase()).oldest),
    );
  return [
    {
      // etcd removes an earlier value from its database by a compaction and a defragmentation of each member.
      name: 'erase from the files of all members',
      pace: paces.once,
      needs: [many],
      ways: {
        raftctl(build) {
          const versions = async (): Promise<number> => (await tally(build.client.history(key)))[0];
          const job = leaves(1, versions, () => build.ctl.run(['erase', key, '--yes']));
          return after(() => overwrite(build), job);
        },
      },
      etcd: {
        etcdctl(etcd) {
          let revision = 0;
          const defragment = etcd.ctl.prints(['defrag', '--cluster'], 'Finished', 3);
          const run = (): Promise<unknown> =>
            etcd.ctl.run(['compaction', '--physical', String(revision)]).then(() => defragment.run());
          return after(async () => (revision = await overwrite(etcd)), { ...defragment, run });
        },
      },
    },
    {
      name: 'erase, without the scrub',
      pace: paces.call,
      ways: {
        REST: (build) => erasing(build, () => build.rest.json('POST', `/erase/${key}`)),
        client: (build) => erasing(build, () => build.client.erase(key)),
        'REST put': (build) => writes(() => build.put(key, value)),
      },
      against: { REST: 'REST put' },
    },
  ];
}
