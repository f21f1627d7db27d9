import assert from 'node:assert/strict';
import { rangeOf } from '../etcd-store.js';
import type { EtcdResponse } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import type { Folder } from '../inputs.js';
import { checked, gives } from '../job.js';
import { CONSISTENT, consistent, tally, tallyList } from '../requests.js';
import { paces } from '../turns.js';
import { overHttp } from '../ways.js';

export function listings(size: string, folder: Folder): Feature[] {
  const { prefix, entries, last } = folder;
  const [count, needs] = [entries.length, [folder]];
  const expected = [count, last[1]];
  const pace = count > 1000 ? paces.command : paces.call;
  return [
    {
      name: `list ${size} keys`,
      pace,
      needs,
      ways: {
        ...overHttp((api) => gives(expected, () => tallyList(api, prefix))),
        client: ({ client }) => gives(expected, () => tally(client.list(prefix, consistent))),
        raftctl: ({ ctl }) => ctl.prints(['get', '--prefix', prefix, CONSISTENT], prefix, count),
      },
      etcd: {
        gateway: (etcd) => gives(expected, () => etcd.values(rangeOf(prefix)).then((all) => [all.length, all.at(-1)])),
        etcdctl: ({ ctl }) => ctl.prints(['get', '--prefix', prefix], prefix, count),
      },
    },
    {
      name: `list ${size} names`,
      pace: paces.long,
      needs,
      ways: { raftctl: ({ ctl }) => ctl.prints(['ls', prefix, CONSISTENT], prefix, count) },
      etcd: { etcdctl: ({ ctl }) => ctl.prints(['get', '--prefix', '--keys-only', prefix], prefix, count) },
    },
    {
      name: `count ${size} keys`,
      pace: paces.call,
      needs,
      ways: {
        ...overHttp((api, build) => gives(count, () => build.count(prefix, api))),
        client: ({ client }) => gives(count, () => client.count(prefix, consistent)),
      },
      etcd: { gateway: (etcd) => gives(count, () => etcd.count(prefix)) },
    },
    {
      name: `export ${size} keys`,
      pace: paces.command,
      needs,
      ways: {
        raftctl: ({ ctl }) =>
          checked(
            () => ctl.run(['export', prefix]),
            (out) => {
              const exported = JSON.parse(out) as Record<string, unknown>;
              assert.deepEqual([Object.keys(exported).length, exported[last[0]]], expected);
            },
          ),
      },
      etcd: {
        etcdctl: ({ ctl }) =>
          checked(
            () => ctl.run(['get', '--prefix', prefix, '-w', 'json']),
            (out) => {
              assert.equal((JSON.parse(out) as EtcdResponse).kvs?.length, count);
            },
          ),
      },
    },
  ];
}
