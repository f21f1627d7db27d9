import { createHash } from 'node:crypto';
import type { Bound } from './checks/progress-check.js';
import type { VirtualClock } from './kernel/virtual-clock.js';
import { replayCommand } from './run.js';
import type { Run } from './run.js';
import type { Situation } from './situations.js';
import type { Figures } from './slow-cluster.js';

/** The checks of README.md. */
export type Check =
  | 'linearizability'
  | 'replicas'
  | 'durability'
  | 'single-cluster'
  | 'membership'
  | 'permissions'
  | 'convergence'
  | 'progress'
  | 'exclusion'
  | 'removal'
  | 'delivery'
  | 'cleanup'
  | 'shutdown'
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
  | 'job'
  | 'semaphore'
  | 'watch-order'
  | 'write-order'
  | 'update'
  | 'counter'
  | 'erasure'
  | 'totals'
  | 'retention'
  | 'renewal'
  | 'registration'
  | 'discovery'
  | 'configuration'
  | 'transaction'
  | 'fencing'
  | 'lifetime'
  | 'level'
  | 'crash';

export interface Violation {
  readonly check: Check;
  readonly atMs: number;
  readonly message: string;
}

export interface RunResult {
  readonly run: Run;
  /** Of the whole trace. */
  readonly digest: string;
  readonly virtualMs: number;
  readonly requests: number;
  readonly coverage: Readonly<Partial<Record<Situation, number>>>;
  /** The longest waits that the check `progress` has seen. */
  readonly longestMs?: Readonly<Partial<Record<Bound, number>>>;
  /** Only of a run with `slowness`. */
  readonly figures?: Figures | undefined;
  /** Only of a run with `stop`: the steps that the node took before it was stopped or had finished. */
  readonly stepCount?: number | undefined;
  /** The first one of each check. */
  readonly violations: readonly Violation[];
  /** All lines if they were asked for. Otherwise the headlines and the last lines before the first violation, if there is one. */
  readonly trace: readonly string[];
}

const lastLineCount = 30;

/** Collects the trace, the coverage and the violations of one run. */
export class Report {
  requests = 0;
  figures: Figures | undefined;
  stepCount: number | undefined;
  readonly longestMs: Partial<Record<Bound, number>> = {};
  private readonly coverage: Partial<Record<Situation, number>> = {};
  private readonly violations: Violation[] = [];
  private readonly lines: string[] = [];
  private readonly headlineNumbers = new Set<number>();
  private excerpt: string[] | undefined;

  constructor(private readonly clock: VirtualClock) {}

  trace(text: string): void {
    this.lines.push(`${(this.clock.nowMs / 1000).toFixed(3).padStart(8)} ${text}`);
  }

  /** Traces what a reader needs to follow the run: a fault, an action of the operator, or a change of the members. */
  headline(text: string): void {
    this.headlineNumbers.add(this.lines.length);
    this.trace(text);
  }

  count(situation: Situation): void {
    this.coverage[situation] = (this.coverage[situation] ?? 0) + 1;
  }

  violate(check: Check, message: string): void {
    const { lines, headlineNumbers } = this;
    this.excerpt ??= lines.filter((_, number) => headlineNumbers.has(number) || number >= lines.length - lastLineCount);
    this.trace(`VIOLATION ${check}: ${message}`);
    if (!this.hasViolated(check)) {
      this.violations.push({ check, atMs: this.clock.nowMs, message });
    }
  }

  crash(error: unknown): void {
    this.violate('crash', String(error instanceof Error ? error.stack : error));
  }

  /** @param check - Undefined: any. */
  hasViolated(check: Check | undefined): boolean {
    return this.violations.some((known) => check === undefined || known.check === check);
  }

  result(run: Run, keepsTrace: boolean): RunResult {
    const { requests, coverage, longestMs, figures, violations, lines, excerpt = [] } = this;
    const digest = createHash('sha256').update(lines.join('\n')).digest('hex').slice(0, 16);
    return {
      run,
      digest,
      virtualMs: this.clock.nowMs,
      requests,
      coverage,
      longestMs,
      figures,
      stepCount: this.stepCount,
      violations,
      trace: keepsTrace ? lines : excerpt,
    };
  }
}

/** The trace, the violations and the command that replays them. Empty if every check held. */
export function describeFailure({ run, violations, trace }: RunResult): string {
  const lines = violations.map(
    ({ check, atMs, message }) => `seed ${run.seed} violates ${check} at ${(atMs / 1000).toFixed(3)} s: ${message}`,
  );
  return lines.length === 0 ? '' : [...trace, ...lines, `replay: ${replayCommand(run)} --trace`].join('\n');
}
