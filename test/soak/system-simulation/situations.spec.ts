import { expect, test } from '@jest/globals';
import { describeFailure } from '../../tools/system-simulation/report.js';
import type { RunResult } from '../../tools/system-simulation/report.js';
import type { Run } from '../../tools/system-simulation/run.js';
import { searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';
import { missingSituations } from '../../tools/system-simulation/situations.js';
import type { Situation } from '../../tools/system-simulation/situations.js';

const coverageSeedsMax = 150;

/** Random runs seldom meet these, so every third run aims at one that is missing. */
const aims: Partial<Record<Situation, Partial<Run>>> = {
  readAtDeposedLeader: { workload: 'transfers', faults: ['splitNodes'] },
  viewInterrupted: { workload: 'failover', faults: ['freezeNode'] },
  snapshotDuringErase: { workload: 'mixed', faults: ['erase', 'crashNode'] },
  eraseWithMemberDown: { workload: 'erasures', faults: ['erase', 'crashNode'] },
  watchOvertakenByErase: { workload: 'erasures', faults: ['erase'] },
  staleTicketPublished: { faults: ['staleTicket'] },
  lostTailRefused: { workload: 'single', faults: ['loseTail'] },
  secondClusterStopped: { workload: 'single', faults: ['wipeFirstNode'] },
  copyReportedError: { workload: 'single', faults: ['narrowToken'] },
  configurationWithheld: { workload: 'services', faults: ['slowResponses'] },
  lockRetryForbidden: { workload: 'transfers', faults: ['narrowToken'] },
  closeDuringBatch: { workload: 'bursts', faults: ['slowResponses', 'close'] },
  refuseRecords: { workload: 'jobs', faults: ['refuseRecords'] },
  jobResumed: { workload: 'jobs', faults: ['deployment'] },
  jobRepeated: { workload: 'jobs', faults: ['rebuild', 'restore'] },
  jobRecordedAfterLoss: { workload: 'jobs', faults: ['crashAll'] },
  arrivalAfterTenMinutes: { workload: 'mixed', faults: ['cutConnections'], length: 'long' },
  arrivalAfterExit: { workload: 'mixed', faults: ['cutConnections'], length: 'long' },
};

const worker = workerOfSpec();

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
  searchTimeoutMs,
);
