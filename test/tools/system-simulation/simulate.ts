import { parseArgs } from 'node:util';
import { defects } from './defects.js';
import type { Defect } from './defects.js';
import { totalCoverage } from './report.js';
import type { RunResult } from './report.js';
import { writeSeeds } from './seeds.js';
import { Simulator } from './simulator.js';

const help = `npm run simulate:system -- [options]

  --seeds N      run N seeds (default 20)
  --from S       begin at seed S (default 1)
  --minutes M    run seeds for M minutes instead
  --seed S       run this seed; repeatable, and S:NAME puts a defect into that run
  --trace        print every event
  --keep-going   continue after a seed that fails
  --defect NAME  put a defect into the client: ${defects.map(({ name }) => name).join(', ')}
  --json         print each result as a line of JSON
  --write-seeds  find new seeds for simulation.spec.ts

It loads the server from build/, so run \`npm run build\` first.`;

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '20' },
    from: { type: 'string', default: '1' },
    minutes: { type: 'string' },
    seed: { type: 'string', multiple: true },
    trace: { type: 'boolean', default: false },
    'keep-going': { type: 'boolean', default: false },
    defect: { type: 'string' },
    json: { type: 'boolean', default: false },
    'write-seeds': { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

/** From so many runs on, all together must have met every situation. */
const coverageRunsMin = 50;

const progressIntervalSeconds = 30;

if (values.help) {
  say(help);
} else if (values['write-seeds']) {
  await writeSeeds(new Simulator(), say);
} else {
  process.exitCode = (await main()) ? 0 : 1;
}

/** @returns Whether every check held. */
async function main(): Promise<boolean> {
  const simulator = new Simulator();
  const results: RunResult[] = [];
  let progressSeconds = progressIntervalSeconds;
  for (const run of values.seed ?? seeds()) {
    const [seed = '', name = values.defect] = run.split(':');
    const defect = defectOf(name);
    const result = await simulator.run(count(seed), {
      defect,
      onTrace: values.trace ? say : undefined,
    });
    results.push(result);
    print(result);
    const failed = result.violations.filter(({ check }) => defect === undefined || check === defect.check);
    if (failed.length > 0 && !values['keep-going']) {
      break;
    }
    if (process.uptime() >= progressSeconds && !values.json) {
      progressSeconds += progressIntervalSeconds;
      say(describeTotals(results));
    }
  }
  return values.json ? results.every(({ violations }) => violations.length === 0) : summarize(results);
}

/** `process.uptime()` is the only clock that the simulator leaves real. */
function* seeds(): Generator<string, void> {
  const first = count(values.from);
  const until = first + count(values.seeds);
  const seconds = values.minutes === undefined ? null : 60 * count(values.minutes);
  for (let seed = first; seconds === null ? seed < until : process.uptime() < seconds; seed += 1) {
    yield String(seed);
  }
}

function defectOf(name: string | undefined): Defect | undefined {
  const defect = defects.find((each) => each.name === name);
  if (name !== undefined && defect === undefined) {
    throw new Error(`${name} is not a defect\n\n${help}`);
  }
  return defect;
}

function print(result: RunResult): void {
  const { seed, digest, violations } = result;
  if (values.json) {
    say(JSON.stringify(result));
    return;
  }
  if (values.seed !== undefined) {
    say(`seed ${seed}: trace digest ${digest}`);
  }
  for (const { check, atMs, message } of violations) {
    say(`seed ${seed} violates ${check} at ${(atMs / 1000).toFixed(3)} s: ${message}`);
  }
}

function summarize(results: readonly RunResult[]): boolean {
  const coverage = totalCoverage(results);
  const missing = results.length < coverageRunsMin ? [] : coverage.filter(([, times]) => times === 0);
  const failed = results.filter(({ violations }) => violations.length > 0).map(({ seed }) => seed);
  say(coverage.map(([name, times]) => `${name} ${times}`).join(', '));
  say(describeTotals(results));
  if (missing.length > 0) {
    say(`never met: ${missing.map(([name]) => name).join(', ')}`);
  }
  say(failed.length === 0 ? 'every check held' : `failed: ${failed.join(' ')}`);
  return failed.length + missing.length === 0;
}

function describeTotals(results: readonly RunResult[]): string {
  const hours = results.reduce((sum, { virtualMs }) => sum + virtualMs, 0) / 3_600_000;
  const requests = results.reduce((sum, result) => sum + result.requests, 0);
  const seconds = process.uptime().toFixed(1);
  return `${results.length} seeds, ${hours.toFixed(1)} virtual hours and ${requests} requests in ${seconds} s`;
}

function count(text: string): number {
  const number = Number(text);
  if (!Number.isSafeInteger(number) || number < 0) {
    throw new Error(`${text} is not a whole number\n\n${help}`);
  }
  return number;
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}
