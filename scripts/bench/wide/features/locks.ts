import type { Lock } from '../../../../src/shared/protocol/answers.js';
import { base64 } from '../../load/requests.js';
import type { Api } from '../api.js';
import type { Build } from '../build.js';
import type { EtcdStore } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import type { Inputs } from '../inputs.js';
import { atOnce, gives } from '../job.js';
import type { Job } from '../job.js';
import { paces } from '../turns.js';
import { overHttp } from '../ways.js';
import { grantEtcd } from './leases.js';

const ttl = '30s';

export function locks(inputs: Inputs): Feature[] {
  const name = inputs.key('lock');
  return [
    passing('lock and release', name, 1),
    passing('100 waiters pass a lock', name, inputs.about(100)),
    {
      name: 'lock around a command',
      pace: paces.command,
      ways: { raftctl: ({ ctl }) => ctl.prints(['lock', name, '--', 'echo', 'held'], 'held') },
      etcd: { etcdctl: ({ ctl }) => ctl.prints(['lock', name, 'echo', 'held'], 'held') },
    },
    semaphore('free semaphore', name, 1),
    semaphore('100 waiters pass a semaphore of 3', name, inputs.about(100)),
  ];
}

function passing(title: string, name: string, callers: number): Feature {
  const overRest = async (api: Api): Promise<number> => {
    const { fence } = await api.json<Lock>('POST', `/lock/${name}?wait=20s`, { ttl });
    await api.json('DELETE', `/lock/${name}?fence=${fence}`);
    return fence;
  };
  const overGateway = async (etcd: EtcdStore): Promise<unknown> => {
    const ID = await grantEtcd(etcd);
    const { key } = await etcd.call('lock/lock', { name: base64(name), lease: ID });
    await etcd.call('lease/revoke', { ID });
    return key;
  };
  return {
    name: title,
    pace: callers === 1 ? paces.call : paces.command,
    ways: {
      ...overHttp((api) => eachHolds(callers, () => overRest(api))),
      client: (build) => clientLocks(build, name, callers),
    },
    etcd: { gateway: (etcd) => eachHolds(callers, () => overGateway(etcd)) },
  };
}

function semaphore(title: string, name: string, callers: number): Feature {
  return {
    name: title,
    pace: callers === 1 ? paces.call : paces.command,
    ways: {
      client: ({ client }) => eachHolds(callers, () => client.semaphore(name, { limit: 3 }, ({ fence }) => fence)),
      'client lock': (build) => clientLocks(build, name, callers),
    },
    against: { client: 'client lock' },
  };
}

function clientLocks({ client }: Build, name: string, callers: number): Job {
  return eachHolds(callers, () => client.lock(name, { ttl }, ({ fence }) => fence));
}

/** @param hold - Returns what identifies the acquisition, which must differ for each caller. */
function eachHolds(callers: number, hold: () => Promise<unknown>): Job {
  return gives(callers, async () => new Set((await atOnce(callers, hold)).filter(Boolean)).size);
}
