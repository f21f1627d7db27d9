import { afterAll, expect, test } from '@jest/globals';
import { printReplay } from '../../support/replay.js';
import { drawnSeed } from '../../tools/drawn-seed.js';
import { describeFailure } from '../../tools/system-simulation/report.js';
import type { RunResult } from '../../tools/system-simulation/report.js';
import { replayCommand, workloads } from '../../tools/system-simulation/run.js';
import type { Run } from '../../tools/system-simulation/run.js';
import { Worker } from '../../tools/system-simulation/search/worker.js';
import { missingSituations } from '../../tools/system-simulation/situations.js';
import type { Situation } from '../../tools/system-simulation/situations.js';

/** Ends what hangs. Beside the other simulators, the runs take five times as long as alone. */
const timeoutMs = 3_600_000;

const coverageSeedsMax = 150;

/** Random runs seldom meet these, so every third run aims at one that is missing. */
const aims: Partial<Record<Situation, Partial<Run>>> = {
  readAtDeposedLeader: { workload: 'transfers', faults: ['splitNodes'] },
  viewInterrupted: { workload: 'failover', faults: ['freezeNode'] },
  staleTicketPublished: { faults: ['staleTicket'] },
  copyReportedError: { workload: 'single', faults: ['narrowToken'] },
  configurationWithheld: { workload: 'services', faults: ['slowResponses'] },
  closeDuringBatch: { workload: 'bursts', faults: ['slowResponses', 'close'] },
};

const worker = new Worker();

afterAll(() => {
  worker.close();
});

test(
  'the first seeds inject every fault, exercise every check, and pass',
  async () => {
    const results: RunResult[] = [];
    while (results.length < coverageSeedsMax && missingSituations(results).length > 0) {
      const seed = results.length;
      const [aim] = seed % 3 === 0 ? missingSituations(results).flatMap((name) => aims[name] ?? []) : [];
      const result = await worker.run({ seed, length: aim && 'short', ...aim });
      expect(describeFailure(result)).toBe('');
      results.push(result);
    }
    expect(missingSituations(results)).toEqual([]);
    expect(new Set(results.map(({ digest }) => digest)).size).toBe(results.length);
  },
  timeoutMs,
);

test.each(workloads)(
  'every check holds for a new seed of the workload %s, with the same trace in a new process',
  async (workload) => {
    const run = { seed: drawnSeed(), workload };
    printReplay(replayCommand(run));
    const result = await worker.run(run);
    expect(describeFailure(result)).toBe('');
    expect(workload === 'single' && 'batchOfWrites' in result.coverage).toBe(false);
    worker.close();
    expect(await worker.run(run)).toEqual(result);
  },
  timeoutMs,
);
