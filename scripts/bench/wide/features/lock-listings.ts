import type { Holder, LockPage, LockWithQueue } from '../../../../src/shared/protocol/answers.js';
import { until } from '../../../../test/support/eventually.js';
import type { Api } from '../api.js';
import type { Feature } from '../feature.js';
import { named } from '../inputs.js';
import type { Folder, Inputs } from '../inputs.js';
import { atOnce, gives, inParts } from '../job.js';
import type { Job } from '../job.js';
import { CONSISTENT, consistent, tally, tallyList } from '../requests.js';
import { paces } from '../turns.js';
import { overHttp, startAndRest } from '../ways.js';
import { grant } from './leases.js';

export function lockListings(inputs: Inputs): Feature[] {
  return [
    ...[10, 1000].map((size) => holders(size, inputs.folder('held', size))),
    waiters(inputs.key('awaited'), inputs.text(40), inputs.about(100)),
  ];
}

/** Each holder is a key, so a listing of those keys is the reference. */
function holders(size: number, { prefix, entries, last }: Folder): Feature {
  const expected = [entries.length, last[1]];
  const request = (api: Api): Job =>
    gives(expected, async () => {
      const { locks } = await api.json<LockPage>('GET', `/lock?prefix=${prefix}&limit=1000&level=consistent`);
      return [locks.length, locks.at(-1)?.value];
    });
  return {
    name: `list ${named(size)} locks`,
    pace: paces.call,
    async setUp({ rest }) {
      const lease = await grant(rest);
      await inParts(entries, { size: 1, callers: 32 }, ([[name, value] = last]) =>
        rest.json('POST', `/lock/${name}`, { lease, value }),
      );
      return () => rest.json('DELETE', `/lease/${lease}`);
    },
    ways: {
      ...overHttp(request),
      ...startAndRest(request),
      client: ({ client }) => gives(expected, () => tally(client.locks(prefix, consistent))),
      raftctl: ({ ctl }) => ctl.prints(['locks', prefix, CONSISTENT], prefix, entries.length),
      'REST list': ({ rest }) => gives(expected, () => tallyList(rest, prefix)),
    },
    against: { REST: 'REST list' },
  };
}

function waiters(name: string, value: string, count: number): Feature {
  const path = `/lock/${name}`;
  const waiting = async (api: Api): Promise<number> =>
    (await api.json<LockWithQueue>('GET', `${path}?waiters=true`)).queue.length;
  const request = (api: Api): Job => gives(count, () => waiting(api));
  return {
    name: 'name 100 waiters of a lock',
    pace: paces.call,
    since: '0.9.0',
    async setUp({ rest }) {
      const lease = await grant(rest);
      await rest.json('POST', path, { lease });
      const passed = atOnce(count, async () => {
        const { fence } = await rest.json<Holder>('POST', `${path}?wait=5m`, { ttl: '30s', value });
        await rest.json('DELETE', `${path}?fence=${fence}`);
      });
      await Promise.race([passed, until(async () => (await waiting(rest)) === count)]);
      return () => rest.json('DELETE', `/lease/${lease}`).then(() => passed);
    },
    ways: {
      ...overHttp(request),
      ...startAndRest(request),
      raftctl: ({ ctl }) => ctl.prints(['locks', name], value, count),
      'REST holder': ({ rest }) => gives(name, async () => (await rest.json<Holder>('GET', path)).name),
    },
    against: { REST: 'REST holder' },
  };
}
