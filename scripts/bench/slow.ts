import { fork } from 'node:child_process';
import { once } from 'node:events';
import { builtClientUrl } from './built-client.js';
import { command, readNames } from './command.js';
import { buildsIn } from './compare/builds.js';
import { ratioOf } from './compare/ratios.js';
import { mean, medians } from './figures.js';
import type { Table } from './figures.js';
import { roundsInTurns } from './load/block.js';
import type { Counted, Order } from './slow/workloads.js';
import { Balancer } from './systems/balancer.js';
import { withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

/** For a block to start its clients, to complete its last calls and to close the clients. */
const BLOCK_OVERHEAD_MS_MAX = 120_000;

const defaults = {
  from: '',
  only: 'overload,crowd',
  setups: 'endpoints,balanced',
  rounds: 4,
  seconds: 6,
  'pause-ms': 250,
  'overload-clients': 300,
  'crowd-clients': 1000,
};

const counts = ['failedCalls', 'lostLeases', 'elections', 'connections', 'watchErrors', 'probes'] as const;

type Block = Counted & { readonly elections: number };

/** A process with the client of one build. It lasts for all blocks, so that its code stays compiled. */
interface Subject {
  readonly name: string;
  run(order: Order): Promise<Counted>;
}

/** A slow cluster is not a failed one: this client and those of other builds take turns at saturating a cluster of this build. */
export const slow = command(defaults, async (flags) => {
  const workloads = readNames(flags.only, ['overload', 'crowd']);
  const setups = readNames(flags.setups, ['endpoints', 'balanced']);
  const builds = [...buildsIn(flags.from)];
  // A missing build is reported before any process starts.
  builds.forEach(([, checkout]) => builtClientUrl(checkout));
  const subjects = await Promise.all(builds.map(startSubject));
  const tables: Record<string, Table> = {};
  for (const workload of workloads) {
    await withRaftdb({}, async (cluster) => {
      const urls = await cluster.urls();
      const endpoints = { endpoints: urls, balanced: [(await Balancer.start(urls)).url] };
      const load = {
        workload,
        clients: flags[`${workload}-clients`],
        seconds: flags.seconds,
        pauseMs: flags['pause-ms'],
      };
      // Warms up the nodes and the clients.
      await roundsInTurns(subjects, 1, (subject) => subject.run({ ...load, endpoints: urls, seconds: 1 }));
      for (const setup of setups) {
        const heading = `${workload}, ${load.clients} clients, ${setup}`;
        console.log(`${heading} ...`);
        const order = { ...load, endpoints: endpoints[setup] };
        const blocks = await roundsInTurns(subjects, flags.rounds, (subject) => runBlock(cluster, subject, order));
        tables[heading] = tableOf(subjects, blocks);
      }
    });
  }
  return { tables };
});

async function startSubject([name, checkout]: readonly [string, string]): Promise<Subject> {
  const child = fork(new URL('slow/clients-process.ts', import.meta.url), [checkout], { serialization: 'advanced' });
  const ended = once(child, 'exit').then(() => Promise.reject(new Error(`the clients of ${name} have ended`)));
  await Promise.race([once(child, 'message'), ended]);
  return {
    name,
    async run(order) {
      child.send(order);
      const signal = AbortSignal.timeout(order.seconds * 1000 + BLOCK_OVERHEAD_MS_MAX);
      const [counted] = (await Promise.race([once(child, 'message', { signal }), ended])) as [Counted];
      return counted;
    },
  };
}

async function runBlock(cluster: RaftdbCluster, subject: Subject, order: Order): Promise<Block> {
  await cluster.settledChecksums();
  const term = await cluster.term();
  const counted = await subject.run(order);
  await cluster.requireRunning();
  console.log(`  ${subject.name}: ${Math.round(counted.perSecond)} calls a second, ${counted.lostLeases} leases lost`);
  return { ...counted, elections: (await cluster.term()) - term };
}

/** The mean rate, the median times, and the counts of all blocks together. */
function tableOf(subjects: readonly Subject[], results: readonly (readonly Block[])[]): Table {
  const rows = subjects.map(({ name }, place) => {
    const blocks = results[place] ?? [];
    const { p50Ms, p99Ms, clientLagMs } = medians(blocks);
    const sums = counts.map((count) => [count, blocks.reduce((sum, block) => sum + block[count], 0)] as const);
    const perSecond = mean(blocks.map((block) => block.perSecond));
    const ratio = place === 0 ? '' : ratioOf(results[0] ?? [], blocks, 'perSecond');
    return [
      name,
      { perSecond, 'our rate (range)': ratio, p50Ms, p99Ms, clientLagMs, ...Object.fromEntries(sums) },
    ] as const;
  });
  return Object.fromEntries(rows);
}
