import { base64 } from '../../load/requests.js';
import type { Feature } from '../feature.js';
import type { Inputs } from '../inputs.js';
import { gives, writes } from '../job.js';
import { consistent, read } from '../requests.js';
import { paces } from '../turns.js';
import { overHttp } from '../ways.js';

/** Values other than strings. */
export function values(inputs: Inputs): Feature[] {
  return [...bytes(inputs.key('bytes'), inputs.bytes(100_000)), ...json(inputs.key('json'), inputs.document(100_000))];
}

function bytes(key: string, value: Buffer): Feature[] {
  const path = `/key/${key}?raw=true`;
  const equals = async (result: Promise<unknown>): Promise<boolean> => value.equals((await result) as Uint8Array);
  return [
    {
      name: 'put 100 kB of bytes',
      pace: paces.call,
      ways: {
        ...overHttp((api) => writes(() => api.json('PUT', path, value))),
        client: ({ client }) => writes(() => client.putRaw(key, value)),
      },
      etcd: {
        gateway: (etcd) => writes(() => etcd.write('kv/put', { key: base64(key), value: value.toString('base64') })),
      },
    },
    {
      name: 'get 100 kB of bytes',
      pace: paces.call,
      setUp: ({ client }) => client.putRaw(key, value).then(() => () => client.delete(key)),
      ways: {
        ...overHttp((api) => gives(true, () => equals(api.bytes('GET', `${path}&level=consistent`)))),
        client: ({ client }) => gives(true, () => equals(client.get(key, consistent))),
        'client getRaw': ({ client }) => gives(true, () => equals(client.getRaw(key, consistent))),
      },
      against: { 'client getRaw': 'REST' },
    },
  ];
}

function json(key: string, value: object): Feature[] {
  return [
    {
      name: 'put 100 kB of JSON',
      pace: paces.call,
      ways: {
        ...overHttp((api) => writes(() => api.json('PUT', `/key/${key}`, value))),
        client: ({ client }) => writes(() => client.put(key, value)),
      },
      etcd: { gateway: (etcd) => writes(() => etcd.put(key, JSON.stringify(value))) },
    },
    {
      name: 'get 100 kB of JSON',
      pace: paces.call,
      ways: {
        ...overHttp((api, build) => build.put(key, value).then(() => gives(value, () => read(api, key)))),
        client: ({ client }) => client.put(key, value).then(() => gives(value, () => client.get(key, consistent))),
      },
      etcd: {
        async gateway(etcd) {
          await etcd.put(key, JSON.stringify(value));
          return gives(value, async () => JSON.parse((await etcd.get(key)) ?? '') as unknown);
        },
      },
    },
  ];
}
