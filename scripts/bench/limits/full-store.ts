import { readNames, wholeNumber } from '../command.js';
import type { Findings } from '../command.js';
import { atLeast, atMost } from '../figures.js';
import type { Goal } from '../figures.js';
import { withRaftdb } from '../systems/raftdb.js';
import { cappedNodes } from './capped-nodes.js';
import type { MemoryCap } from './capped-nodes.js';
import { measureDelays } from './delays.js';
import { KnownData } from './known-data.js';
import type { MemoryGroup } from './memory-groups.js';
import { samplePeaks } from './memory-peaks.js';
import { PatientClient } from './patient-client.js';
import { checkReplicas, fill, fillVersions, stepNames, steps } from './steps.js';
import type { Scene } from './steps.js';

/** What a node should hold. */
const CAPACITY = { memoryMib: 1024, valueBytes: 10_240, valuesMib: [350, 550] };

interface Size extends MemoryCap {
  /** Separated by commas, like `steps`. */
  readonly 'value-bytes': string;
  readonly steps: string;
  readonly 'slow-clients': number;
}

type Step = (scene: Scene) => Promise<void>;

interface Row {
  readonly result: 'ok' | 'FAILED';
  readonly valuesMib: number;
  readonly peakNeededMib: number;
}

/** Fills three nodes of limited memory until they refuse, and then operates them. A failed step sets the exit code. */
export async function fullStore(size: Size): Promise<Required<Findings>> {
  const { 'memory-mib': memoryMib, 'slow-clients': slowClients } = size;
  const chosen = readNames(size.steps, ['fill', ...stepNames]);
  const plan = Object.entries<Step>({ fill: fillAll, ...steps }).filter(([name]) => ['fill', ...chosen].includes(name));
  const valueSizes = size['value-bytes'].split(',').map((text) => wholeNumber('value-bytes', text));
  const { groups, cap, shape } = cappedNodes(size);
  const tables: Record<string, Record<string, Row>> = {};
  const goals: Goal[] = [];
  for (const valueBytes of valueSizes) {
    const heading = `values of ${valueBytes} B in ${memoryMib} MiB (${cap})`;
    console.log(`${heading} ...`);
    const rows = await withRaftdb(shape, (cluster) => {
      const [client, data] = [new PatientClient(cluster), new KnownData(valueBytes)];
      return runSteps({ cluster, client, data, memoryMib, slowClients, cleanUps: [] }, plan, groups);
    });
    tables[heading] = rows;
    goals.push(...goalsOf(Object.values(rows), { memoryMib, valueBytes, stepCount: plan.length }));
  }
  return { tables, goals };
}

async function fillAll(scene: Scene): Promise<void> {
  await fillVersions(scene);
  await fill(scene);
}

/** Ends at the first step that fails. */
async function runSteps(
  scene: Scene,
  plan: readonly (readonly [name: string, step: Step])[],
  groups: readonly MemoryGroup[],
): Promise<Record<string, Row>> {
  const rows: Record<string, Row> = {};
  for (const [name, step] of plan) {
    const row = await runStep(scene, step, groups);
    rows[name] = row;
    const figures = Object.entries(row).map(
      ([figure, value]) => `${figure} ${String(typeof value === 'number' ? Math.round(value) : value)}`,
    );
    console.log(`  ${name}: ${figures.join(', ')}`);
    if (row.result !== 'ok') {
      process.exitCode = 1;
      break;
    }
  }
  for (const cleanUp of scene.cleanUps) {
    cleanUp();
  }
  return rows;
}

async function runStep(scene: Scene, step: Step, groups: readonly MemoryGroup[]): Promise<Row> {
  const { cluster, client, data } = scene;
  const killCount = (): number => groups.reduce((sum, { kills }) => sum + kills, 0);
  const before = { term: await cluster.term(), kills: killCount(), retries: client.retries, ms: performance.now() };
  const delays = await measureDelays(cluster);
  const endSampling = samplePeaks(cluster, groups);
  let hasPassed = true;
  try {
    await step(scene);
    await checkReplicas(scene);
  } catch (error) {
    hasPassed = false;
    console.error([String(error), ...cluster.nodes.flatMap((node) => node.lastLogLines(5))].join('\n'));
  }
  const figures = {
    keys: data.keyCount,
    valuesMib: data.valuesMib,
    ...endSampling(),
    kills: killCount() - before.kills,
    seconds: (performance.now() - before.ms) / 1000,
    newTerms: Math.max(0, (await cluster.term()) - before.term),
    ...(await delays()),
    retries: client.retries - before.retries,
  };
  const isOk = hasPassed && figures.kills === 0 && figures.peakNeededMib <= scene.memoryMib;
  return { result: isOk ? 'ok' : 'FAILED', ...figures };
}

function goalsOf(
  rows: readonly Row[],
  { memoryMib, valueBytes, stepCount }: Readonly<Record<'memoryMib' | 'valueBytes' | 'stepCount', number>>,
): Goal[] {
  const name = `values of ${valueBytes} B`;
  const passed = rows.filter(({ result }) => result === 'ok');
  const peakMib = Math.max(...rows.map(({ peakNeededMib }) => peakNeededMib));
  const heldMib = passed.length === stepCount ? (passed[0]?.valuesMib ?? 0) : 0;
  const capacities = memoryMib === CAPACITY.memoryMib && valueBytes === CAPACITY.valueBytes ? CAPACITY.valuesMib : [];
  return [
    atLeast(1, `${name}, steps without a kill or a loss: all ${stepCount}`, passed.length / stepCount),
    atMost(1, `${name}, peak memory: ${memoryMib} MiB`, peakMib === 0 ? NaN : peakMib / memoryMib),
    ...capacities.map((mib) => atLeast(1, `${name}, data held: ${mib} MiB`, heldMib / mib)),
  ];
}
