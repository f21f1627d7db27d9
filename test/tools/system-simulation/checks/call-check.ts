import type { CallOptions } from '../../../../packages/client/src/index.js';
import { onAbort } from '../../../../packages/client/src/lifetime/signals.js';
import type { Program } from '../program/program.js';
import type { World } from '../world.js';
import type { Served } from '../traffic/traffic.js';
import { isBatch, operationsIn } from '../traffic/operations.js';
import type { ServerRequest } from '../traffic/exchange.js';
import { driftMax } from '../kernel/simulated-process.js';

/** Each timer of a call is rounded up to a millisecond. */
const roundingMs = 10;

interface Call {
  readonly program: Program;
  readonly startedMs: number;
  readonly timeoutMs: number;
  isAborted: boolean;
}

/** Requires that calls end in time, and counts what became of their batches. */
export class CallCheck {
  private readonly calls = new Set<Call>();

  constructor(private readonly world: World) {}

  /** @throws What `send` throws. */
  async track(program: Program, { signal, timeoutMs }: CallOptions, send: () => Promise<unknown>): Promise<void> {
    const { clock } = this.world;
    const call = { program, startedMs: clock.nowMs, timeoutMs: timeoutMs ?? program.timeoutMs, isAborted: false };
    const unsubscribe = onAbort(signal, () => {
      call.isAborted = true;
    });
    this.calls.add(call);
    try {
      await send();
    } finally {
      unsubscribe();
      this.requireInTime(call, false);
      this.calls.delete(call);
    }
  }

  /** Call it in a turn of its own, so that the rejections of earlier turns have arrived. */
  findOverdue(): void {
    for (const call of this.calls) {
      this.requireInTime(call, call.isAborted || call.program.isClosed);
    }
  }

  onSent(request: ServerRequest): void {
    const [first] = isBatch(request) ? operationsIn(request) : [];
    if (first !== undefined) {
      const { report } = this.world;
      report.count(first.isRead ? 'batchOfReads' : 'batchOfWrites');
      if (first.isUnderLock) {
        report.count('batchUnderLock');
      }
      if (request.path.includes('skip=')) {
        report.count('batchWithSkip');
      }
    }
  }

  onServed({ request, status }: Served): void {
    if (isBatch(request) && status === 429) {
      this.world.report.count('batchRateLimited');
    }
  }

  /** The time counts from the end of the last freeze, in which no timer can fire. */
  private requireInTime(call: Call, isOver: boolean): void {
    const { clock, report } = this.world;
    const { process, name } = call.program;
    const runningMs = clock.nowMs - Math.max(call.startedMs, process.resumedMs);
    const limitMs = isOver ? 0 : Math.ceil(call.timeoutMs / (1 - driftMax));
    if (process.state === 'running' && runningMs > limitMs + roundingMs && this.calls.delete(call)) {
      report.violate('timeout', `a call of ${name} has taken ${runningMs} ms, with a limit of ${limitMs} ms`);
    }
  }
}
