import { closeSync, fdatasyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '../../src/lib/random.js';
import { PostgresServer } from '../../test/support/postgres/postgres-server.js';
import { command, readNames, UsageError } from './command.js';
import type { Findings } from './command.js';
import type { Table } from './figures.js';
import { goalsOf } from './goals.js';
import type { Results } from './goals.js';
import { fill, inTurns, runBlock, warmUp } from './load/block.js';
import type { Block } from './load/block.js';
import { offer } from './load/send.js';
import type { Latencies } from './load/send.js';
import { requestsOf, workloadNamed, workloads } from './load/workloads.js';
import type { Workload } from './load/workloads.js';
import { scratchFolder } from './scratch-folder.js';
import { startBare } from './systems/bare.js';
import { startEtcd } from './systems/etcd.js';
import { RaftdbCluster } from './systems/raftdb.js';
import type { System } from './systems/system.js';

/** For requests that are sent at a fixed rate. */
const CONNECTIONS = 256;

/** Sent to each system until its rate no longer grows, before the first figure. */
const WARM_WORKLOADS = [
  'PUT, 64 clients',
  'PUT, 64 clients, all nodes',
  'GET consistent, 64 clients',
  'GET consistent, 64 clients, a follower',
  'GET consistent, 64 clients, all nodes',
];

const groups = ['put', 'get', 'values', 'many', 'txn', 'mixed', 'open'] as const;

const defaults = { only: groups.join(','), quick: false, blocks: 5, seconds: 2, storage: 'sqlite' };

/** Three nodes of raftdb, three of etcd where it is on the PATH, and a bare HTTP server, in alternating blocks. */
export const suite = command(defaults, async ({ only, quick, storage, ...size }) => {
  const chosen = readNames(only, groups);
  if (chosen.includes('open') && !chosen.includes('put')) {
    throw new UsageError('--only open needs put, whose rates it takes');
  }
  const [place] = readNames(storage, ['sqlite', 'postgres']);
  const server = place === 'postgres' ? await PostgresServer.start({ settings: [] }) : null;
  const systems: System[] = [];
  try {
    systems.push(await RaftdbCluster.start({ postgresUrl: server?.url ?? null }));
    systems.push(...[await startEtcd()].filter((system) => system !== null), await startBare());
    const { blocks, seconds } = quick ? { blocks: 1, seconds: 1 } : size;
    return await new Suite(systems, blocks, seconds).run(chosen, !quick);
  } finally {
    await Promise.all(systems.map((system) => system.stop()));
    await server?.stop();
  }
});

class Suite {
  /** The number of keys that a system has. */
  private readonly filled = new Map<System, number>();

  constructor(
    private readonly systems: readonly System[],
    private readonly blocks: number,
    private readonly seconds: number,
  ) {}

  async run(chosen: readonly (typeof groups)[number][], warmsUp: boolean): Promise<Findings> {
    const syncs = [syncRate()];
    for (const name of warmsUp ? WARM_WORKLOADS : []) {
      await this.warmUpSystems(workloadNamed(name));
    }
    const results: Record<string, Record<string, Block>> = {};
    for (const workload of workloads.filter(({ group }) => chosen.includes(group))) {
      console.log(`${workload.name} ...`);
      results[workload.name] = await this.measure(workload);
    }
    const byClock = chosen.includes('open') ? await this.measureByClock(results) : {};
    syncs.push(syncRate());
    console.log(
      `fdatasync of 4 KiB: ${syncs.map((rate) => rate.toFixed(0)).join(' per second before the run, ')} after it`,
    );
    return {
      tables: { requests: tableOf(results), 'PUT at a fixed rate': byClock },
      goals: goalsOf(results, byClock),
    };
  }

  private async warmUpSystems(workload: Workload): Promise<void> {
    for (const system of await this.systemsFor(workload)) {
      const rates = await warmUp(system, workload);
      console.log(`${workload.name}, ${system.name} warm-up: ${rates.map(Math.round).join(' ')} requests/s`);
    }
  }

  private async measure(workload: Workload): Promise<Record<string, Block>> {
    const systems = await this.systemsFor(workload);
    for (const system of systems) {
      // Code that a workload uses for the first time is compiled meanwhile.
      await runBlock(system, workload, 1);
    }
    const found = await inTurns(systems, this.blocks, (system) => runBlock(system, workload, this.seconds));
    return byName(systems, found);
  }

  /** PUT at half of the rate that the slowest cluster reaches with 64 clients. */
  private async measureByClock(results: Results): Promise<Record<string, Latencies>> {
    const workload = workloadNamed('PUT, 64 clients');
    const clusters = this.systems.filter(({ nodeCount }) => nodeCount > 1);
    const rates = clusters.map(({ name }) => results[workload.name]?.[name]?.perSecond ?? NaN);
    const rate = Math.floor(Math.min(...rates) / 2);
    const once = async (system: System): Promise<Latencies> => {
      const [url = ''] = await system.urls();
      const requests = requestsOf(workload, system.dialect);
      const load = { url, requests, clients: CONNECTIONS, seconds: 2 * this.seconds };
      const { accepted, refused, others, unsent } = await offer(load, rate);
      if (refused.count + others + unsent > 0) {
        throw new Error(`${system.name} does not take ${rate} writes a second`);
      }
      return accepted;
    };
    for (const system of clusters) {
      await once(system);
    }
    return byName(clusters, await inTurns(clusters, this.blocks, once));
  }

  /** The systems that can run a workload, filled with its keys. The bare server is a measure of single requests at one address. */
  private async systemsFor(workload: Workload): Promise<System[]> {
    const { aim, group, filledKeys } = workload;
    const systems = this.systems.filter(
      ({ nodeCount, dialect }) =>
        (nodeCount > 1 || (aim === 'leader' && group !== 'mixed')) && workload.draw(dialect, new Random(1)) !== null,
    );
    for (const system of systems.filter((each) => filledKeys > (this.filled.get(each) ?? 0))) {
      await fill(system, { from: 0, until: filledKeys, valueBytes: 256 });
      this.filled.set(system, filledKeys);
    }
    return systems;
  }
}

function byName<Figures>(systems: readonly System[], figures: readonly Figures[]): Record<string, Figures> {
  return Object.fromEntries(figures.map((each, place) => [systems[place]?.name ?? '', each]));
}

function tableOf(results: Results): Table {
  const table: Record<string, object> = {};
  for (const [workload, bySystem] of Object.entries(results)) {
    for (const [system, block] of Object.entries(bySystem)) {
      const raftdbIsTimes = (bySystem.raftdb?.perSecond ?? NaN) / block.perSecond;
      table[`${workload}: ${system}`] = { ...block, raftdbIsTimes };
    }
  }
  return table;
}

/** How many blocks of 4 KiB can be written and synced in a second, one after the other. */
function syncRate(): number {
  const file = openSync(join(scratchFolder(), 'synced'), 'w');
  const block = Buffer.alloc(4096, 'x');
  const untilMs = performance.now() + 1000;
  let count = 0;
  for (; performance.now() < untilMs; count += 1) {
    writeSync(file, block, 0, block.length, (count % 1024) * block.length);
    fdatasyncSync(file);
  }
  closeSync(file);
  return count;
}
