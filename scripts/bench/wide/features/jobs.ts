import { EventEmitter, once } from 'node:events';
import { pathToFileURL } from 'node:url';
import type * as Nest from '../../../../packages/client/src/nestjs/index.js';
import { until } from '../../../../test/support/eventually.js';
import type { Api } from '../api.js';
import type { Build } from '../build.js';
import type { Feature } from '../feature.js';
import type { Inputs } from '../inputs.js';
import { atOnce, gives, rises, times, writes } from '../job.js';
import type { Job } from '../job.js';
import { consistent, list } from '../requests.js';
import { paces } from '../turns.js';
import { startAndRest } from '../ways.js';

const HOUR_MS = 3_600_000;

/** What applications build on locks and counters: scheduled jobs and rate limits. */
export function jobs(inputs: Inputs): Feature[] {
  return [
    manualRun(`${inputs.key('job')}/`),
    jobList(`${inputs.key('jobs')}/`, inputs.about(100)),
    throttler('throttler', inputs.key('visitor'), 1),
    throttler('throttler with 32 callers', inputs.key('visitor'), 32),
  ];
}

function manualRun(prefix: string): Feature {
  return {
    name: 'manual runs of a job in a row',
    pace: paces.call,
    ways: {
      async client(build) {
        const runs = new EventEmitter();
        const close = await schedule(build, prefix, 1, () => runs.emit('run', true));
        const run = (): Promise<unknown> =>
          Promise.all([once(runs, 'run'), build.library.triggerJob(build.client, `${prefix}0`)]);
        return { ...gives([[true], true], run), close };
      },
      // A run writes its request, its start and its end.
      '3 REST puts': (build) =>
        writes(async () => {
          await build.put(`${prefix}put`, 1);
          await build.put(`${prefix}put`, 2);
          return build.put(`${prefix}put`, 3);
        }),
    },
    against: { client: '3 REST puts' },
  };
}

function jobList(prefix: string, count: number): Feature {
  const records = (api: Api): Job =>
    gives(count, async () => (await list(api, prefix)).filter(({ key }) => key.endsWith('/job')).length);
  return {
    name: 'list 100 jobs',
    pace: paces.call,
    setUp: (build) => schedule(build, prefix, count, () => undefined),
    ways: {
      REST: ({ rest }) => records(rest),
      ...startAndRest(records),
      client: ({ client, library }) =>
        gives(count, async () => (await library.listJobs(client, prefix, consistent)).length),
      raftctl: ({ ctl }) => ctl.prints(['jobs', prefix, '--check'], prefix, count),
    },
  };
}

/** Schedules jobs that are due only in leap years. @returns A function that stops them. */
async function schedule(build: Build, prefix: string, count: number, work: () => unknown): Promise<() => unknown> {
  const stop = new AbortController();
  const options = { cron: '0 0 29 2 *', timeZone: 'UTC', signal: stop.signal };
  const ended = Promise.all(times(count, (index) => build.client.schedule(`${prefix}${index}`, options, work)));
  await until(async () => (await build.library.listJobs(build.client, prefix)).length === count);
  return () => {
    stop.abort();
    return ended;
  };
}

function throttler(name: string, key: string, callers: number): Feature {
  const counting = (hit: () => Promise<number>): Job => rises(async () => Math.min(...(await atOnce(callers, hit))));
  return {
    name,
    pace: paces.call,
    since: '0.9.0',
    ways: {
      async client({ folder, client }) {
        const nest = (await import(pathToFileURL(`${folder}/packages/client/dist/nestjs.mjs`).href)) as typeof Nest;
        const storage = new nest.RaftdbThrottlerStorage(client);
        return counting(async () => (await storage.increment(key, HOUR_MS, 1e9, HOUR_MS, 'default')).totalHits);
      },
      'client increment': ({ client }) => counting(async () => (await client.increment(key)).value),
    },
    against: { client: 'client increment' },
  };
}
