import { createHash } from 'node:crypto';
import { requestFaults } from './world/connection.js';
import type { VirtualClock } from './world/virtual-clock.js';

/** The checks of README.md. */
export type Check =
  | 'exclusion'
  | 'removal'
  | 'delivery'
  | 'cleanup'
  | 'at-most-once'
  | 'one-cluster'
  | 'outcome'
  | 'abort'
  | 'expiry'
  | 'timeout'
  | 'freshness'
  | 'copy'
  | 'leader'
  | 'recovery'
  | 'once-per'
  | 'watch-order'
  | 'write-order'
  | 'update'
  | 'renewal'
  | 'registration'
  | 'discovery'
  | 'configuration'
  | 'crash';

/** The faults, and the situations in which a check could fail. Runs that never meet one of them prove too little. */
export const situations = [
  ...requestFaults,
  'cutConnections',
  'silenceConnections',
  'delayConnections',
  'stop',
  'suspend',
  'freezeBetweenAttempts',
  'freezeUnderLock',
  'outageAfterJob',
  'kill',
  'close',
  'fillStore',
  'narrowToken',
  'removeLock',
  'restore',
  'rebuild',
  'lateToken',
  'slowResponses',
  'editInstance',
  'partition',
  'arrivalAfterTimeout',
  'arrivalAfterRetention',
  'arrivalAfterTenMinutes',
  'arrivalAfterExit',
  'arrivalAfterRebuild',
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
] as const;

export type Situation = (typeof situations)[number];

export interface Violation {
  readonly check: Check;
  readonly atMs: number;
  readonly message: string;
}

export interface RunResult {
  readonly seed: number;
  /** Of the trace. */
  readonly digest: string;
  readonly virtualMs: number;
  readonly requests: number;
  readonly coverage: Readonly<Partial<Record<Situation, number>>>;
  readonly violations: readonly Violation[];
}

const violationsMax = 20;

/** Collects the trace, the coverage and the violations of one run. */
export class Report {
  requests = 0;
  private readonly coverage: Partial<Record<Situation, number>> = {};
  private readonly violations: Violation[] = [];
  private readonly hash = createHash('sha256');

  constructor(
    private readonly clock: VirtualClock,
    private readonly onTrace: ((line: string) => void) | undefined,
  ) {}

  trace(text: string): void {
    const line = `${(this.clock.nowMs / 1000).toFixed(3).padStart(8)} ${text}`;
    this.hash.update(line);
    this.onTrace?.(line);
  }

  count(situation: Situation): void {
    this.coverage[situation] = (this.coverage[situation] ?? 0) + 1;
  }

  violate(check: Check, message: string): void {
    this.trace(`VIOLATION ${check}: ${message}`);
    if (this.violations.length < violationsMax || !this.hasViolated(check)) {
      this.violations.push({ check, atMs: this.clock.nowMs, message });
    }
  }

  hasViolated(check: Check): boolean {
    return this.violations.some((known) => known.check === check);
  }

  result(seed: number): RunResult {
    const { requests, coverage, violations } = this;
    const digest = this.hash.copy().digest('hex').slice(0, 16);
    return { seed, digest, virtualMs: this.clock.nowMs, requests, coverage, violations };
  }
}

/** How often the runs met each situation. */
export function totalCoverage(results: readonly RunResult[]): [Situation, number][] {
  return situations.map((name) => [name, results.reduce((sum, { coverage }) => sum + (coverage[name] ?? 0), 0)]);
}
