import type { Logger } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import { hasCode } from '../errors.js';
import type { RaftdbError } from '../errors.js';
import type { Scope } from '../lifetime/scope.js';
import { messageOf } from '../message-of.js';
import { isInterruption, isStoreFull, limitOf } from '../requests/verdict.js';

/** Pause between two looks whether the store is back, in milliseconds. */
const retryPauseMs = 1000;

/** Interval of the warnings about a full store, in milliseconds. */
const fullWarningMs = 60_000;

/** Times without the store. The log has one line when such a time begins, and one when it is over. */
export class Outage {
  private present: Promise<void> | null = null;
  private warnedFullMs = -Infinity;

  constructor(
    private readonly client: RaftdbClient,
    private readonly logger: Logger,
    private readonly scope: Scope,
  ) {}

  /** Resolves when the store can be used again, or the application ends. @param error - By which the outage was noticed. */
  over(error: RaftdbError): Promise<void> {
    this.present ??= this.wait(error).finally(() => {
      this.present = null;
    });
    return this.present;
  }

  /** A full store is ready, so only a retry can show that it has space again. */
  warnFull(error: unknown): void {
    if (this.scope.runtime.nowMs() - this.warnedFullMs >= fullWarningMs) {
      this.warnedFullMs = this.scope.runtime.nowMs();
      this.logger.warn(`The store is full, so jobs and elections are paused: ${messageOf(error)}`);
    }
  }

  /** Logs what has interrupted the election of a `@LeaderOnly` or a `@Job`. */
  logElectionError(name: string, error: unknown): void {
    if (isStoreFull(error)) {
      this.warnFull(error);
    } else if (hasCode(error, 'LOCK_LOST')) {
      this.logger.warn(`The leadership of ${name} was lost: ${error.message}`);
    } else if (!isInterruption(error)) {
      this.logger.error(`Election ${name} failed: ${messageOf(error)} Retrying.`);
    } else if (limitOf(error) === null) {
      void this.over(error);
    }
  }

  private async wait({ message }: RaftdbError): Promise<void> {
    const { client, logger, scope } = this;
    if (scope.isEnded) {
      return;
    }
    logger.warn(`The store is unavailable, so jobs are paused: ${message}`);
    while (await scope.pause(retryPauseMs)) {
      const isBack = await client.ready({ signal: scope.signal }).then(
        () => true,
        () => false,
      );
      if (isBack) {
        logger.log('The store is available again.');
        return;
      }
    }
  }
}
