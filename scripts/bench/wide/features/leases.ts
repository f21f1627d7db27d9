import assert from 'node:assert/strict';
import type { Lease } from '../../../../src/shared/protocol/answers.js';
import { etcdPut } from '../../load/requests.js';
import type { Api } from '../api.js';
import type { EtcdStore } from '../etcd-store.js';
import type { Feature } from '../feature.js';
import type { Inputs } from '../inputs.js';
import { atOnce, checked, gives, times, writes } from '../job.js';
import type { Job } from '../job.js';
import { paces } from '../turns.js';
import { overHttp } from '../ways.js';

/** Longer than a run, so that no expiry falls into another row. */
const TTL_S = 3600;
const ttl = `${TTL_S}s`;

export function leases(inputs: Inputs): Feature[] {
  const [key, value] = [inputs.key('expiring'), inputs.text(100)];
  const printsId = (run: () => Promise<string>): Job =>
    checked(run, (out) => {
      assert.match(out, /[\da-f]{8}|^\d+$/m);
    });
  return [
    {
      name: 'put with a TTL',
      pace: paces.call,
      ways: {
        ...overHttp((api) => writes(() => api.json('PUT', `/key/${key}?ttl=${ttl}`, value))),
        client: ({ client }) => writes(() => client.put(key, value, { ttl })),
      },
      etcd: {
        gateway: (etcd) =>
          writes(async () => etcd.write('kv/put', { ...etcdPut(key, value), lease: await grantEtcd(etcd) })),
      },
    },
    revocation(),
    {
      name: 'lease grant',
      pace: paces.command,
      ways: { raftctl: ({ ctl }) => printsId(() => ctl.run(['lease', 'grant', ttl])) },
      etcd: { etcdctl: ({ ctl }) => printsId(() => ctl.run(['lease', 'grant', String(TTL_S)])) },
    },
    keepAlives('keepalive', 1),
    keepAlives('keepalives of 100 leases at once', inputs.about(100)),
  ];
}

function revocation(): Feature {
  const revokes = (api: Api, run: () => Promise<string>): Job =>
    checked(run, (id) => assert.rejects(api.json('GET', `/lease/${id}`), /LEASE_NOT_FOUND/));
  return {
    name: 'lease grant and revoke',
    pace: paces.call,
    ways: {
      ...overHttp((api) =>
        revokes(api, () => grant(api).then((id) => api.json('DELETE', `/lease/${id}`).then(() => id))),
      ),
      client: ({ client, rest }) =>
        revokes(rest, () => client.lease(ttl).then((lease) => lease.revoke().then(() => lease.id))),
    },
    etcd: {
      gateway: (etcd) =>
        checked(
          () => grantEtcd(etcd).then((ID) => etcd.call('lease/revoke', { ID }).then(() => ID)),
          (ID) => assert.rejects(etcd.call('lease/revoke', { ID }), /not found/),
        ),
    },
  };
}

function keepAlives(name: string, count: number): Feature {
  const renewing = async (open: () => Promise<string>, renew: (id: string) => Promise<number>): Promise<Job> => {
    const ids = await atOnce(count, open);
    return gives(
      times(count, () => TTL_S),
      () => Promise.all(ids.map(renew)),
    );
  };
  return {
    name,
    pace: paces.call,
    ways: overHttp((api) =>
      renewing(
        () => grant(api),
        async (id) => (await api.json<Lease>('POST', `/lease/${id}/keepalive`)).ttlMs / 1000,
      ),
    ),
    etcd: {
      gateway: (etcd) =>
        renewing(
          () => grantEtcd(etcd),
          async (ID) => Number((await etcd.call('lease/keepalive', { ID })).result?.TTL),
        ),
    },
  };
}

export async function grant(api: Api): Promise<string> {
  return (await api.json<Lease>('POST', '/lease', { ttl })).lease;
}

export async function grantEtcd(etcd: EtcdStore): Promise<string> {
  return (await etcd.call('lease/grant', { TTL: TTL_S })).ID ?? assert.fail('etcd granted no lease');
}
