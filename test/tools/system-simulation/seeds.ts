import { readFileSync, writeFileSync } from 'node:fs';
import { format, resolveConfig } from 'prettier';
import { defects } from './defects.js';
import type { Defect } from './defects.js';
import { totalCoverage } from './report.js';
import type { RunResult } from './report.js';
import type { Simulator } from './simulator.js';
import { firstBatchingSeed, workloadOf } from './workload.js';

/** The seeds that `simulation.spec.ts` runs. */
export interface Seeds {
  /** Together they meet every situation. */
  readonly coverage: readonly number[];
  /** One for the name of each defect. */
  readonly defects: Readonly<Record<string, number>>;
}

const file = new URL('seeds.json', import.meta.url);

/** The seeds for coverage are chosen among at least so many, so that few suffice. */
const candidatesMin = 15;
const candidatesMax = 200;

export function readSeeds(): Seeds {
  return JSON.parse(readFileSync(file, 'utf8')) as Seeds;
}

/** Replaces the seeds that no longer serve their purpose. @throws If a run without a defect fails. */
export async function writeSeeds(simulator: Simulator, say: (line: string) => void): Promise<void> {
  const former = readSeeds();
  const coverage = await findCovering(simulator, former.coverage);
  say(`coverage: seeds ${coverage.join(', ')}`);
  const found: Record<string, number> = {};
  for (const defect of defects) {
    const seed = await findDetecting(simulator, defect, former.defects[defect.name]);
    found[defect.name] = seed;
    say(`${defect.name}: seed ${seed}`);
  }
  const options = { ...(await resolveConfig(file)), parser: 'json' };
  writeFileSync(file, await format(JSON.stringify({ coverage, defects: found }, null, 2), options));
}

async function findCovering(simulator: Simulator, former: readonly number[]): Promise<readonly number[]> {
  const results: RunResult[] = [];
  for (const seed of candidates(former)) {
    const result = await simulator.run(seed);
    if (result.violations.length > 0) {
      throw new Error(`Seed ${seed} fails without a defect.`);
    }
    results.push(result);
    if (missingIn(results) === 0 && (results.length === former.length || results.length >= candidatesMin)) {
      return fewestOf(results).map((chosen) => chosen.seed);
    }
  }
  throw new Error(`${candidatesMax} seeds do not meet every situation.`);
}

async function findDetecting(simulator: Simulator, defect: Defect, former: number | undefined): Promise<number> {
  const { workload = 'single' } = defect;
  const seeds = candidates(former === undefined ? [] : [former]).filter((seed) => workloadOf(seed) === workload);
  for (const seed of seeds) {
    const { violations } = await simulator.run(seed, { defect });
    if (violations.some(({ check }) => check === defect.check)) {
      return seed;
    }
  }
  throw new Error(`None of ${seeds.length} seeds detects that ${defect.bug}.`);
}

/** The former seeds, and then in turns those without and with batching. */
function candidates(former: readonly number[]): number[] {
  const rounds = Array.from({ length: candidatesMax }, (_, index) => [1 + index, firstBatchingSeed + index]);
  return [...new Set([...former, ...rounds.flat()])];
}

/** Greedy set cover. */
function fewestOf(results: readonly RunResult[]): RunResult[] {
  const chosen: RunResult[] = [];
  while (missingIn(chosen) > 0) {
    chosen.push(
      results.reduce((best, next) => (missingIn([...chosen, next]) < missingIn([...chosen, best]) ? next : best)),
    );
  }
  return chosen;
}

function missingIn(results: readonly RunResult[]): number {
  return totalCoverage(results).filter(([, times]) => times === 0).length;
}
