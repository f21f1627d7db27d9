import { parseArgs } from 'node:util';
import { boundsMs } from './checks/progress-check.js';
import type { Bound } from './checks/progress-check.js';
import { defectNamed, defects } from './defects/defects.js';
import { faultKinds } from './faults/kinds.js';
import { describeFailure } from './report.js';
import type { RunResult } from './report.js';
import { lengths, procedures, replayCommand, workloads } from './run.js';
import type { Run } from './run.js';
import { detect, detectionSeedsMax } from './search/detect.js';
import { runsOfAllSteps } from './search/steps.js';
import { Worker } from './search/worker.js';
import { missingSituations, totalCoverage } from './situations.js';

const help = `npm run simulate:system -- [options]

  --seeds N        run N seeds (default 20)
  --from S         begin at seed S (default 1)
  --minutes M      run seeds for M minutes instead
  --seed S         run this seed; repeatable
  --jobs N         use N processes (default 1)
  --keep-going     continue after a seed that fails
  --trace          print every event
  --workload NAME  ${workloads.join(', ')} (default: the seed selects one)
  --faults A,B     besides the faults of single requests and calls, inject only: ${faultKinds.join(', ')}
  --length NAME    short: every fault ends within two minutes; long: many last an hour
  --stop NAME      instead of faults, stop a node in each step of: ${procedures.join(', ')}
  --step N         only in this step
  --defect NAME    put a bug of defects/ into the product
  --detect         search for a seed that detects each bug, or that of --defect; it chooses seeds, workload and faults`;

const options = {
  seeds: { type: 'string', default: '20' },
  from: { type: 'string', default: '1' },
  minutes: { type: 'string' },
  seed: { type: 'string', multiple: true },
  jobs: { type: 'string', default: '1' },
  'keep-going': { type: 'boolean', default: false },
  trace: { type: 'boolean', default: false },
  workload: { type: 'string' },
  faults: { type: 'string' },
  length: { type: 'string' },
  stop: { type: 'string' },
  step: { type: 'string' },
  defect: { type: 'string' },
  detect: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;

const { values } = orRefuse(() => parseArgs({ options }));
const { defect: defectName } = values;
const chosenDefect = defectName === undefined ? undefined : orRefuse(() => defectNamed(defectName));

const progressIntervalMs = 60_000;

if (values.help) {
  say(help);
} else {
  process.exitCode = (await (values.detect ? detectAll() : search())) ? 0 : 1;
}

/** @returns Whether every check held. */
async function search(): Promise<boolean> {
  const results: RunResult[] = [];
  const failed: string[] = [];
  const pending = values.stop !== undefined && values.step === undefined ? inAllSteps(runs()) : runs();
  setInterval(() => {
    say(describeTotals(results));
  }, progressIntervalMs).unref();
  await inWorkers(pending, async (worker, run) => {
    const result = await worker.run(run, values.trace);
    results.push({ ...result, trace: [] });
    if (result.violations.length > 0) {
      failed.push(nameOf(run));
      say(describeFailure(result));
    } else if (values.seed !== undefined || values.trace) {
      say([...result.trace, `${nameOf(run)}: trace digest ${result.digest}`].join('\n'));
    }
    if (failed.length > 0 && !values['keep-going']) {
      await pending.return();
    }
  });
  if (values.seed === undefined && values.stop === undefined && failed.length === 0) {
    say(
      totalCoverage(results)
        .map(([name, times]) => `${name} ${times}`)
        .join(', '),
    );
    say(`never met: ${missingSituations(results).join(', ') || 'nothing'}`);
  }
  say(describeWaits(results));
  say(describeTotals(results));
  say(failed.length === 0 ? 'every check held' : `failed: ${failed.join(', ')}`);
  return failed.length === 0;
}

/** @returns Whether every defect was detected. */
async function detectAll(): Promise<boolean> {
  const missed: string[] = [];
  const selected = chosenDefect === undefined ? defects : [chosenDefect];
  await inWorkers(selected.values(), async (worker, defect) => {
    const result = await detect(worker, defect);
    say(result === null ? `${defect.name}: not detected in ${detectionSeedsMax} seeds` : replayCommand(result.run));
    missed.push(...(result === null ? [defect.name] : []));
  });
  return missed.length === 0;
}

async function inWorkers<Item>(
  items: IterableIterator<Item> | AsyncIterableIterator<Item>,
  work: (worker: Worker, item: Item) => Promise<void>,
): Promise<void> {
  const workers = Array.from({ length: count('jobs', values.jobs, 1) }, () => new Worker());
  await Promise.all(
    workers.map(async (worker) => {
      for await (const item of items) {
        await work(worker, item);
      }
      worker.close();
    }),
  );
}

function* runs(): Generator<Run, void> {
  const shared = {
    defect: defectName,
    workload: values.workload === undefined ? undefined : oneOf(workloads, values.workload),
    faults: values.faults?.split(',').map((kind) => oneOf(faultKinds, kind)),
    length: values.length === undefined ? undefined : oneOf(lengths, values.length),
    stop: values.stop === undefined ? undefined : oneOf(procedures, values.stop),
    step: values.step === undefined ? undefined : count('step', values.step, 1),
  };
  if (values.seed !== undefined) {
    yield* values.seed.map((seed) => ({ ...shared, seed: count('seed', seed, 0) }));
    return;
  }
  const first = count('from', values.from, 0);
  const until = first + count('seeds', values.seeds, 1);
  const seconds = values.minutes === undefined ? null : 60 * count('minutes', values.minutes, 1);
  for (let seed = first; seconds === null ? seed < until : process.uptime() < seconds; seed += 1) {
    yield { ...shared, seed };
  }
}

async function* inAllSteps(seeds: Iterable<Run>): AsyncGenerator<Run, void> {
  const worker = new Worker();
  for (const run of seeds) {
    yield* await runsOfAllSteps(worker, run).finally(worker.close.bind(worker));
  }
}

function nameOf({ seed, step }: Run): string {
  return step === undefined ? `seed ${seed}` : `seed ${seed} step ${step}`;
}

function describeWaits(results: readonly RunResult[]): string {
  const longestOf = (bound: Bound): number => Math.max(0, ...results.map(({ longestMs }) => longestMs?.[bound] ?? 0));
  const waits = (Object.keys(boundsMs) as Bound[]).map(
    (bound) => `${bound} ${longestOf(bound)} of ${boundsMs[bound]} ms`,
  );
  return `longest waits in the workload failover: ${waits.join(', ')}`;
}

function describeTotals(results: readonly RunResult[]): string {
  const hours = results.reduce((sum, { virtualMs }) => sum + virtualMs, 0) / 3_600_000;
  const requests = results.reduce((sum, result) => sum + result.requests, 0);
  const seconds = process.uptime().toFixed(1);
  return `${results.length} runs, ${hours.toFixed(1)} virtual hours and ${requests} requests in ${seconds} s`;
}

function oneOf<Name extends string>(names: readonly Name[], text: string): Name {
  return names.find((name) => name === text) ?? refuse(`${text} is none of ${names.join(', ')}.`);
}

function count(flag: string, text: string, min: number): number {
  return /^\d{1,15}$/.test(text) && Number(text) >= min
    ? Number(text)
    : refuse(`--${flag} takes a whole number from ${min}.`);
}

function orRefuse<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    return refuse(error instanceof Error ? error.message : String(error));
  }
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}
