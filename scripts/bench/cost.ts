import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { at } from '../../src/shared/lib/assert.js';
import { command, readNames, UsageError } from './command.js';
import type { Findings } from './command.js';
import type { Series } from './compare/client-program.js';
import { Allocations } from './cost/allocations.js';
import { sampleCpu } from './cost/cpu-samples.js';
import { pairedRatio } from './cost/paired-ratio.js';
import { costTable, samplesOf } from './cost/table.js';
import type { Cost } from './cost/table.js';
import { atMost } from './figures.js';
import type { Goal, Table } from './figures.js';
import { newKeyFile } from './key-file.js';
import { textOf } from './processes.js';
import { withSubjects } from './subjects.js';
import type { Subject } from './subjects.js';

const keyCount = 2048;

/** A block takes about 20 ms, so that the speed of the machine hardly changes between the turns of two builds. */
const blocks = {
  puts1: { group: 'put', calls: 10, keyCount },
  gets1: { group: 'get', calls: 20, keyCount },
  puts64: { group: 'put', calls: 192, width: 64, keyCount },
  puts256: { group: 'put', calls: 256, width: 256, keyCount },
  gets256: { group: 'get', calls: 512, width: 256, keyCount },
  locks1: { group: 'lock', calls: 4 },
} as const satisfies Record<string, Series>;

type Workload = keyof typeof blocks;

const COST_RATIOS_MAX = { plain: 1.03, limited: 1.05, encrypted: 1.12 };
const ALLOCATION_BLOCKS = 20;

const defaults = {
  from: '',
  only: 'puts1,gets1,puts64,gets256',
  seconds: 20,
  'warm-up': 20,
  node: process.execPath,
  encrypted: false,
  limits: 0,
};

/** What a call costs in this build and in others. They share one core and take turns at equal work, so that all meet the same noise. */
export const cost = command(defaults, (flags) => {
  const workloads = readNames(flags.only, Object.keys(blocks) as Workload[]);
  const core = /^Cpus_allowed_list:\s+(\d+)/m.exec(textOf('/proc/self/status'))?.[1];
  if (flags.from === '') {
    throw new UsageError('cost needs another build in --from FOLDER; "--from ." shows the noise');
  }
  if (core === undefined) {
    throw new UsageError('cost needs Linux');
  }
  // Data in memory keeps the disk's noise out.
  process.env.TMPDIR = '/dev/shm';
  const allocations = new Allocations();
  const shape = { env: allocations.env, node: flags.node, flags: ['--election-timeout-ms', '3000'] };
  const ownEnv = flags.encrypted ? newKeyFile() : {};
  return withSubjects({ from: flags.from, beside: [], ownEnv, ...shape }, async (subjects) => {
    await limitPrefixes(at(subjects, 0), flags.limits);
    await warmUp(subjects, workloads, flags['warm-up']);
    for (const pid of [process.pid, ...subjects.flatMap(({ pids, system }) => [pids.client, ...system.pids])]) {
      execFileSync('taskset', ['--all-tasks', '--cpu-list', '--pid', core, String(pid)]);
    }
    const costs = new Map<Workload, Cost[]>();
    for (const workload of workloads) {
      console.log(`${workload} ...`);
      costs.set(workload, await measure(subjects, blocks[workload], flags.seconds, allocations));
    }
    return findingsOf(costs, COST_RATIOS_MAX[flags.encrypted ? 'encrypted' : flags.limits > 0 ? 'limited' : 'plain']);
  });
});

/** The limits are nested, so that up to three of 100 cover each key. None is reached. */
async function limitPrefixes({ url }: Subject, count: number): Promise<void> {
  const body = JSON.stringify({ maxBytes: 2 ** 30, maxKeys: 2 * keyCount });
  for (let number = 0; number < count; number += 1) {
    const response = await fetch(`${url}/limit?prefix=series/${number || ''}`, { method: 'PUT', body });
    assert(response.ok, await response.text());
  }
}

/** Stores the keys, and gives each build the same calls, so that V8 has compiled as much of each. @param seconds - Per workload. */
async function warmUp(subjects: readonly Subject[], workloads: readonly Workload[], seconds: number): Promise<void> {
  console.log('warming up ...');
  const runAll = (series: Series): Promise<unknown> =>
    Promise.all(subjects.map(({ program, url }) => program.runSeries(url, series)));
  await runAll({ ...blocks.puts64, calls: keyCount });
  const endMs = performance.now() + workloads.length * seconds * 1000;
  while (performance.now() < endMs) {
    for (const workload of workloads) {
      await runAll(repeated(blocks[workload], 4));
    }
  }
}

/** @throws Error if a leader has changed, because its client then called a follower. */
async function measure(
  subjects: readonly Subject[],
  block: Series,
  seconds: number,
  allocations: Allocations,
): Promise<Cost[]> {
  const samples = await sampleCpu(subjects, block, seconds);
  const series = repeated(block, ALLOCATION_BLOCKS);
  const costs: Cost[] = [];
  for (const [index, { name, program, url, pids, system }] of subjects.entries()) {
    const bytes = await allocations.during(Object.values(pids), () => program.runSeries(url, series));
    const perCall = Object.keys(pids).map((role, place) => [role, (bytes[place] ?? NaN) / series.calls] as const);
    costs.push({ name, cpu: samples[index] ?? [], allocatedBytes: Object.fromEntries(perCall) });
    if ((await system.urls())[0] !== url) {
      throw new Error(`the leader of ${name} has changed: repeat the run`);
    }
  }
  return costs;
}

function repeated(block: Series, times: number): Series {
  return { ...block, calls: times * block.calls };
}

function findingsOf(costs: ReadonlyMap<Workload, readonly Cost[]>, ratioMax: number): Findings {
  const tables: Record<string, Table> = {};
  const goals: Goal[] = [];
  for (const [workload, [ours, ...others]] of costs) {
    assert(ours !== undefined);
    for (const theirs of others) {
      const { ratio } = pairedRatio(samplesOf(ours, 'total'), samplesOf(theirs, 'total'));
      tables[`${workload} beside ${theirs.name}, per call`] = costTable(ours, theirs);
      goals.push(atMost(ratioMax, `${workload}: CPU time of ${theirs.name}`, ratio));
    }
  }
  return { tables, goals };
}
