import assert from 'node:assert/strict';
import type { BenchRequest } from '../../load/requests.js';
import { sendInTurn } from '../../load/send.js';
import type { Api } from '../api.js';
import type { Feature } from '../feature.js';
import type { Entry, Inputs } from '../inputs.js';
import { atOnce } from '../job.js';
import type { Job } from '../job.js';
import { consistent, read } from '../requests.js';
import type { Store } from '../store.js';
import { overHttp } from '../ways.js';

const CALLERS = 32;
/** The shortest run of wrk. */
const SECONDS = 1;
const pace = { warmUps: 2, turns: 3, turnMs: 0 };

interface Calls {
  readonly count: number;
  readonly seconds: number;
}

/** Each caller waits for its last call, and the callers go through 10,000 keys. A row's time is per call. */
export function crowds(inputs: Inputs): Feature[] {
  const [stored, written] = [inputs.folder('read', 10_000), inputs.folder('written', 10_000)];
  const [key, value] = stored.last;
  const gets = (store: Store, api: Api, sample: () => Promise<unknown>): Job<Calls> => ({
    ...overConnections(
      api,
      stored.entries.map(([each]) => store.system.dialect.get(each)),
    ),
    async check() {
      assert.equal(await sample(), value);
    },
  });
  const puts = (store: Store, api: Api): Job =>
    counted(
      store,
      overConnections(
        api,
        written.entries.map((entry) => store.system.dialect.put(...entry)),
      ),
    );
  /** Each put makes a revision. */
  const counted = (store: Store, job: Omit<Job<Calls>, 'check'>): Job<Calls> => {
    const mark = async (): Promise<number> => (await store.put(`${written.prefix}mark`, 'mark')).revision;
    let start = 0;
    return {
      ...job,
      before: async () => (start = await mark()),
      async check({ count }) {
        assert.ok((await mark()) - start > count, `${count} puts made fewer revisions`);
      },
    };
  };
  return [
    {
      name: `gets by ${CALLERS} callers`,
      pace,
      needs: [stored],
      ways: {
        ...overHttp((api, build) => gets(build, api, () => read(api, key))),
        client: ({ client }) => ({
          ...inProcess(stored.entries, async ([each, expected]) => {
            assert.equal(await client.get(each, consistent), expected);
          }),
          check: ({ count }: Calls) => {
            assert.ok(count > 0);
          },
        }),
      },
      etcd: { gateway: (etcd) => gets(etcd, etcd.rest, () => etcd.get(key)) },
    },
    {
      name: `puts by ${CALLERS} callers`,
      pace,
      ways: {
        ...overHttp((api, build) => puts(build, api)),
        client: (build) =>
          counted(
            build,
            inProcess(written.entries, (entry) => build.client.put(...entry)),
          ),
      },
      etcd: { gateway: (etcd) => puts(etcd, etcd.rest) },
    },
  ];
}

function overConnections({ url }: Api, requests: readonly BenchRequest[]): Omit<Job<Calls>, 'check'> {
  return { run: () => sendInTurn({ url, requests, clients: CALLERS, seconds: SECONDS }), rateOf };
}

function inProcess(entries: readonly Entry[], call: (entry: Entry) => Promise<unknown>): Omit<Job<Calls>, 'check'> {
  const run = async (): Promise<Calls> => {
    const startMs = performance.now();
    let count = 0;
    await atOnce(CALLERS, async () => {
      while (performance.now() < startMs + SECONDS * 1000) {
        count += 1;
        await call(entries[count % entries.length] ?? assert.fail());
      }
    });
    return { count, seconds: (performance.now() - startMs) / 1000 };
  };
  return { run, rateOf };
}

function rateOf({ count, seconds }: Calls): number {
  return count / seconds;
}
