import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from '@jest/globals';
import { printReplay } from '../../support/replay.js';
import { defects } from '../../tools/system-simulation/defects.js';
import { totalCoverage } from '../../tools/system-simulation/report.js';
import type { RunResult } from '../../tools/system-simulation/report.js';
import { readSeeds } from '../../tools/system-simulation/seeds.js';
import { workloadOf } from '../../tools/system-simulation/workload.js';
import { drawnSeed } from '../../tools/drawn-seed.js';

const { coverage: seeds, defects: defectSeeds } = readSeeds();

/** Ends what hangs. Beside the other simulators, the runs take five times as long as alone. */
const timeoutMs = 1_200_000;

let sound: RunResult[];
let defective: RunResult[];
let replayed: RunResult[];

// One process runs everything, because loading the server takes longer than a seed.
beforeAll(async () => {
  const withDefects = defects.map(({ name }) => `${defectSeeds[name] ?? 'missing'}:${name}`);
  const results = await simulate([...seeds, ...withDefects, ...seeds.slice(0, 1)]);
  sound = results.splice(0, seeds.length);
  defective = results.splice(0, defects.length);
  replayed = results;
}, timeoutMs + 10_000);

test('the client passes every check', () => {
  expect(sound.map(({ seed }) => seed)).toEqual(seeds);
  expect(failuresOf(sound)).toEqual([]);
});

// If this test or a detection fails after a change of timing, run `npm run simulate:system -- --write-seeds`.
test('the seeds inject every fault and exercise every check', () => {
  expect(totalCoverage(sound).filter(([, times]) => times === 0)).toEqual([]);
});

test.each([
  'batchOfReads',
  'batchOfWrites',
  'batchedWriteSentAgainAfterEffect',
  'batchWithSkip',
  'batchedWriteSentAlone',
] as const)('only the seeds with batching meet %s', (situation) => {
  const meeting = sound.filter(({ coverage }) => situation in coverage);
  expect(new Set(meeting.map(({ seed }) => workloadOf(seed) !== 'single'))).toEqual(new Set([true]));
});

test('a seed has the same trace in a new process and after other runs', () => {
  expect(replayed).toEqual(sound.slice(0, 1));
  expect(new Set(sound.map(({ digest }) => digest)).size).toBe(seeds.length);
});

test.each(defects)('the check $check detects that $bug', (defect) => {
  const violations = defective[defects.indexOf(defect)]?.violations ?? [];
  expect(violations.map(({ check }) => check)).toContain(defect.check);
});

test(
  'the client passes every check under new seeds',
  async () => {
    const newSeeds = Array.from({ length: 5 }, drawnSeed);
    printReplay(replayCommand(newSeeds));
    expect(failuresOf(await simulate(newSeeds))).toEqual([]);
  },
  timeoutMs + 10_000,
);

function failuresOf(results: readonly RunResult[]) {
  return results
    .filter(({ violations }) => violations.length > 0)
    .map(({ seed, violations }) => ({ replay: replayCommand([seed]), violations }));
}

function replayCommand(runs: readonly number[]): string {
  return `npm run simulate:system -- ${runs.map((seed) => `--seed ${seed}`).join(' ')}`;
}

function simulate(runs: readonly (number | string)[]): Promise<RunResult[]> {
  const script = fileURLToPath(new URL('../../tools/system-simulation/simulate.ts', import.meta.url));
  const args = ['--import', 'tsx', script, '--json', '--keep-going', ...runs.flatMap((run) => ['--seed', String(run)])];
  return new Promise((resolve, reject) => {
    // The defects make the exit code 1, so only missing results show a failure of the process.
    execFile(process.execPath, args, { timeout: timeoutMs }, (error, stdout, stderr) => {
      const lines = stdout.split('\n').filter((line) => line.startsWith('{"seed"'));
      if (lines.length === runs.length) {
        resolve(lines.map((line) => JSON.parse(line) as RunResult));
      } else {
        reject(new Error(`The simulator ended after ${lines.length} runs: ${stderr}`, { cause: error }));
      }
    });
  });
}
