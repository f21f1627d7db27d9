import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@nestjs/common';
import type { Call } from './call.js';
import { coveredPart } from './last-run-record.js';

/** Locks can be named after arguments, so their number has no bound. */
const rememberedCallsMax = 1000;

/** Warns once per method if scheduled calls with different arguments share a period of `oncePer`, so that only one of them runs. */
export class SharedPeriods {
  /** By lock and method, oldest first. */
  private readonly lastCalls = new Map<string, Pick<Call, 'args' | 'dueMs'>>();
  private readonly warnedMethods = new Set<string>();

  constructor(private readonly logger: Logger) {}

  observe(lock: string, periodMs: number, call: Call): void {
    const { method, dueMs, isManual } = call;
    if (isManual || this.warnedMethods.has(method)) {
      return;
    }
    const job = `${lock}/${method}`;
    // `@Cron` passes an undefined callback where other schedules pass nothing.
    const args = call.args.filter((argument) => argument !== undefined);
    const last = this.lastCalls.get(job);
    this.remember(job, { args, dueMs });
    if (last !== undefined && dueMs - last.dueMs < coveredPart * periodMs && !isDeepStrictEqual(args, last.args)) {
      this.warnedMethods.add(method);
      this.logger.warn(
        `${method} is scheduled with different arguments under the lock ${JSON.stringify(lock)}, but oncePer runs only one of these calls per period. To run each, name the lock after the arguments: @WithLock((id) => 'locks/job/' + id, { oncePer }).`,
      );
    }
  }

  private remember(job: string, call: Pick<Call, 'args' | 'dueMs'>): void {
    this.lastCalls.delete(job);
    this.lastCalls.set(job, call);
    if (this.lastCalls.size > rememberedCallsMax) {
      const [oldest = job] = this.lastCalls.keys();
      this.lastCalls.delete(oldest);
    }
  }
}
