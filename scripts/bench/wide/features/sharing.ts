import type { LimitList, LimitStatus, UsageReport } from '../../../../src/shared/protocol/usage.js';
import type { Api } from '../api.js';
import type { Build } from '../build.js';
import type { Feature } from '../feature.js';
import type { Folder, Inputs } from '../inputs.js';
import { atOnce, gives, writes } from '../job.js';
import type { Job } from '../job.js';
import { paces } from '../turns.js';
import { overHttp, startAndRest } from '../ways.js';

const since = '0.9.0';
const maxKeys = 1_000_000;

/** The usage of folders, and the limits of prefixes. */
export function sharing(inputs: Inputs, sizes: readonly (readonly [string, Folder])[]): Feature[] {
  return [
    ...sizes.flatMap(([size, folder]) => [usage(size, folder), newLimit(size, folder)]),
    ...manyLimits(`${inputs.key('limited')}/`, inputs.text(100), inputs.about(1000)),
  ];
}

function usage(size: string, folder: Folder): Feature {
  const { prefix, entries } = folder;
  const request = (api: Api): Job =>
    gives(entries.length, async () => (await api.json<UsageReport>('GET', `/usage?prefix=${prefix}`)).keys);
  return {
    name: `du of ${size} keys`,
    pace: paces.call,
    since,
    needs: [folder],
    ways: {
      ...overHttp(request),
      ...startAndRest(request),
      raftctl: ({ ctl }) =>
        gives(
          entries.length,
          async () => (JSON.parse(await ctl.run(['du', prefix, '-o', 'json'])) as UsageReport).keys,
        ),
      'REST count': (build) => gives(entries.length, () => build.count(prefix)),
    },
    against: { REST: 'REST count' },
  };
}

/** A new limit must add up the keys that it covers. */
function newLimit(size: string, folder: Folder): Feature {
  const { prefix, entries } = folder;
  const path = `/limit?prefix=${prefix}`;
  const setting = ({ rest }: Build, set: () => Promise<LimitStatus>): Job => {
    const remove = (): Promise<unknown> => rest.json('DELETE', path);
    return { ...gives(entries.length, async () => (await set()).keys), before: remove, close: remove };
  };
  const request = (api: Api, build: Build): Job => setting(build, () => api.json('PUT', path, { maxKeys }));
  const command = ['limit', 'set', prefix, `--max-keys=${maxKeys}`, '-o', 'json'];
  return {
    name: `limit set on ${size} keys`,
    pace: paces.call,
    since,
    needs: [folder],
    ways: {
      ...overHttp(request),
      ...startAndRest(request),
      raftctl: (build) => setting(build, async () => JSON.parse(await build.ctl.run(command)) as LimitStatus),
      'REST put + du': (build) =>
        gives(entries.length, async () => {
          await build.put('mark', 'mark');
          return (await build.rest.json<UsageReport>('GET', `/usage?prefix=${prefix}`)).keys;
        }),
    },
    against: { REST: 'REST put + du' },
  };
}

function manyLimits(prefix: string, value: string, count: number): Feature[] {
  const setUp = async ({ client }: Build): Promise<() => unknown> => {
    await atOnce(count, (index) => client.request('PUT', `/limit?prefix=${prefix}${index}/`, { body: { maxKeys } }));
    return () => atOnce(count, (index) => client.request('DELETE', `/limit?prefix=${prefix}${index}/`));
  };
  const listing = (api: Api): Job =>
    gives(count, async () => (await api.json<LimitList>('GET', '/limit')).limits.length);
  return [
    {
      name: 'put under one of 1,000 limits',
      pace: paces.call,
      since,
      setUp,
      ways: {
        REST: (build) => writes(() => build.put(`${prefix}0/key`, value)),
        'REST, no limit': (build) => writes(() => build.put(`un${prefix}0/key`, value)),
      },
      against: { REST: 'REST, no limit' },
    },
    {
      name: 'list 1,000 limits',
      pace: paces.call,
      since,
      setUp,
      ways: {
        ...overHttp(listing),
        ...startAndRest(listing),
        raftctl: ({ ctl }) => ctl.prints(['limit', 'list'], prefix, count),
      },
    },
  ];
}
