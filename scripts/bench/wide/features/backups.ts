import assert from 'node:assert/strict';
import { createReadStream, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Restored } from '../../../../src/shared/protocol/answers.js';
import type { Build } from '../build.js';
import type { Feature, Way } from '../feature.js';
import type { Folder } from '../inputs.js';
import { after, checked, leaves } from '../job.js';
import type { Job } from '../job.js';
import type { Store } from '../store.js';
import { paces } from '../turns.js';

const FILE = 'all.backup';

export function backups(many: Folder): Feature[] {
  // The values are random hexadecimal digits, which no format can store in less than half their length.
  const bytesMin = many.entries.length * 48;
  const holdsAll = (bytes: number): void => {
    assert.ok(bytes > bytesMin, `the backup has ${bytes} bytes`);
  };
  const saves = ({ ctl }: Store, args: string[]): Job => {
    const file = join(ctl.home, FILE);
    const check = (): void => {
      holdsAll(statSync(file).size);
      rmSync(file);
    };
    return checked(() => ctl.run([...args, file]), check);
  };
  const download = async ({ client }: Build): Promise<number> =>
    (await buffer((await client.backup({ level: 'consistent' })).bytes)).length;
  return [
    {
      name: 'backup of 100,000 keys',
      pace: paces.long,
      needs: [many],
      ways: {
        REST: ({ rest }) => checked(async () => (await rest.bytes('GET', '/backup')).length, holdsAll),
        client: (build) => checked(() => download(build), holdsAll),
        raftctl: (build) => saves(build, ['backup']),
      },
      etcd: {
        gateway: ({ rest }) =>
          checked(async () => (await rest.bytes('POST', '/v3/maintenance/snapshot', {})).length, holdsAll),
        etcdctl: (etcd) => saves(etcd, ['snapshot', 'save']),
      },
    },
    {
      name: 'backups --check of 100,000 keys',
      pace: paces.long,
      since: '0.9.0',
      needs: [many],
      ways: {
        async raftctl({ ctl }) {
          await ctl.run(['backup', 'series/']);
          return ctl.prints(['backups', 'series/', '--check'], '.backup');
        },
      },
      etcd: {
        async etcdctl({ ctl }) {
          await ctl.run(['snapshot', 'save', 'checked.db']);
          return ctl.prints(['snapshot', 'status', 'checked.db', '-w', 'json'], 'totalKey');
        },
      },
    },
  ];
}

/** etcd restores only a cluster that is stopped. */
export function restores(many: Folder): Feature[] {
  const [key, value] = many.last;
  const restoring =
    (run: (build: Build, file: string) => Promise<unknown>): Way =>
    async (build) => {
      const file = join(build.ctl.home, 'restored.backup');
      await build.ctl.run(['backup', file, '--force']);
      const state = (): Promise<unknown> => Promise.all([build.count(many.prefix), build.get(key)]);
      const job = leaves([many.entries.length, value], state, () => run(build, file));
      return after(() => build.put(key, 'changed'), job);
    };
  return [
    {
      name: 'restore of 100,000 keys',
      pace: paces.once,
      needs: [many],
      ways: {
        REST: restoring(({ rest }, file) => rest.json<Restored>('POST', '/restore', readFileSync(file))),
        client: restoring(({ client }, file) => client.restore(() => createReadStream(file))),
        raftctl: restoring(({ ctl }, file) => ctl.run(['restore', file, '--yes'])),
      },
      against: { raftctl: 'REST' },
    },
  ];
}
