import { faultKinds } from './faults/kinds.js';
import { requestFaults } from './faults/request-faults.js';
import type { RunResult } from './report.js';

/** The faults, and the situations in which a check could fail. Runs that never meet one of them prove too little. */
const situations = [
  ...requestFaults,
  ...faultKinds,
  'freezeUnderLock',
  'outageAfterJob',
  'faultOverTenMinutes',
  'balancedToDeadNode',
  'snapshotInstalled',
  'deadMemberRemoved',
  'dataSetAside',
  'staleTicketPublished',
  'arrivalAfterTimeout',
  'arrivalAfterRetention',
  'arrivalAfterTenMinutes',
  'arrivalAfterExit',
  'arrivalInLaterEpoch',
  'signalReadAfterHandover',
  'signalReadAfterFreeze',
  'removalNoticed',
  'abortDuringDelivery',
  'idleAfterAbort',
  'idleAfterClose',
  'writeSentAgainAfterEffect',
  'writeFailedWithoutEffect',
  'writeUnclearWithEffect',
  'writeAppliedAfterTimeout',
  'writeRefusedAtFullStore',
  'writeForbidden',
  'batchOfReads',
  'batchOfWrites',
  'batchUnderLock',
  'batchWithSkip',
  'batchRateLimited',
  'batchedWriteSentAgainAfterEffect',
  'batchedWriteSentAlone',
  'batchedConditionFailed',
  'batchedDelete',
  'closeDuringBatch',
  'readCompared',
  'copyCompared',
  'copyComparedAfterRebuild',
  'copyReportedError',
  'leaderFound',
  'periodRun',
  'periodSkipped',
  'changeCompared',
  'watchRestarted',
  'orderCompared',
  'expiryCompared',
  'leaseCompared',
  'updateInLastSecond',
  'slowRenewal',
  'instanceChanged',
  'registrationCompared',
  'discoveryCompared',
  'configurationCompared',
  'configurationWithheld',
  'transferApplied',
  'transferRefused',
  'listingCompared',
  'pastCompared',
  'fencedWriteApplied',
  'formerFenceRefused',
  'fenceCompared',
  'fenceComparedAfterRecovery',
  'lockExpired',
  'readAtDeposedLeader',
  'minorityWithLeader',
  'minorityWithClients',
  'callDuringFault',
  'handoverDuringFault',
  'expiryDuringFault',
  'viewInterrupted',
] as const;

export type Situation = (typeof situations)[number];

/** How often the runs met each situation. */
export function totalCoverage(results: readonly RunResult[]): [Situation, number][] {
  return situations.map((name) => [name, results.reduce((sum, { coverage }) => sum + (coverage[name] ?? 0), 0)]);
}

export function missingSituations(results: readonly RunResult[]): Situation[] {
  return totalCoverage(results).flatMap(([name, times]) => (times === 0 ? [name] : []));
}
