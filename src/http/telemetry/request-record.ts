import { performance } from 'node:perf_hooks';
import { stages } from '../../services/context/timeline.js';
import type { Stage, Timeline } from '../../services/context/timeline.js';

/** How a request ended. It has no key, value, query or secret. */
export interface RequestOutcome {
  readonly id: string;
  /** Null: the bytes were no request. */
  readonly method: string | null;
  /** The pattern, such as `/key/*`. Null: none matched. */
  readonly route: string | null;
  readonly scheme: 'http' | 'https';
  readonly status: number;
  /** The error code. Null: it succeeded. */
  readonly code: string | null;
  readonly tokenName: string | null;
  readonly address: string | null;
}

export type RequestHeaders = Readonly<Record<string, string | string[] | undefined>>;

/** The trace of one sampled request. Times are milliseconds since the request began. */
export interface RequestTrace {
  readonly traceId: string;
  addStage(stage: Stage, fromMs: number, untilMs: number): void;
  end(outcome: RequestOutcome, durationMs: number): void;
}

export interface RequestTracer {
  /** @returns Null if the request is not sampled. */
  begin(method: string, headers: RequestHeaders): RequestTrace | null;
  /** Exports the remaining spans. Never rejects, but may take as long as the receiver does. */
  close(): Promise<void>;
}

/** -0 makes it an array of floats, which V8 need not convert for each request. */
const noTimes = stages.map(() => -0);

/** What is known of one request while it runs. */
export class RequestRecord implements Timeline {
  /** The error code of the response. */
  code: string | null = null;
  /** In the order of `stages`. */
  private readonly totalsMs = noTimes.slice();
  private stage: Stage = 'receive';
  private stageSinceMs = 0;
  private isEnded = false;
  private readonly sinceMs = performance.now();

  constructor(
    readonly traceId: string | null,
    private readonly trace: RequestTrace | null,
  ) {}

  /** Complete after {@link end}. */
  get durationMs(): number {
    return this.stageSinceMs;
  }

  /** Whether it waits for a lock or a change, or did when it ended. */
  get isIdle(): boolean {
    return this.stage === 'idle';
  }

  /** Complete after {@link end}. */
  spentMs(stage: Stage): number {
    return this.totalsMs[stages.indexOf(stage)] ?? 0;
  }

  enter(stage: Stage): void {
    // A write continues after its client has gone.
    if (stage !== this.stage && !this.isEnded) {
      this.endStage();
      this.stage = stage;
    }
  }

  end(outcome: RequestOutcome): void {
    this.endStage();
    this.isEnded = true;
    this.trace?.end(outcome, this.durationMs);
  }

  private endStage(): void {
    const untilMs = performance.now() - this.sinceMs;
    const place = stages.indexOf(this.stage);
    this.totalsMs[place] = (this.totalsMs[place] ?? 0) + untilMs - this.stageSinceMs;
    this.trace?.addStage(this.stage, this.stageSinceMs, untilMs);
    this.stageSinceMs = untilMs;
  }
}
