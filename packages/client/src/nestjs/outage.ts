import type { Logger } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import type { RaftdbError } from '../errors.js';
import { pause } from '../pause.js';

/** Pause between two looks whether the store is back, in milliseconds. */
const retryPauseMs = 1000;

/** Times without the store. The log has one line when such a time begins, and one when it is over. */
export class Outage {
  private present: Promise<void> | null = null;

  constructor(
    private readonly client: RaftdbClient,
    private readonly logger: Logger,
    private readonly signal: AbortSignal,
  ) {}

  /** Resolves when the store can be used again, or the application ends. @param error - By which the outage was noticed. */
  over(error: RaftdbError): Promise<void> {
    this.present ??= this.wait(error).finally(() => {
      this.present = null;
    });
    return this.present;
  }

  private async wait({ message }: RaftdbError): Promise<void> {
    const { client, logger, signal } = this;
    const isEnding = (): boolean => signal.aborted;
    if (isEnding()) {
      return;
    }
    logger.warn(`The store cannot be used, and jobs wait for it: ${message}`);
    while (!isEnding()) {
      await pause(retryPauseMs, signal).catch(() => undefined);
      const isBack = await client.ready({ signal }).then(
        () => true,
        () => false,
      );
      if (isBack) {
        logger.log('The store can be used again.');
        return;
      }
    }
  }
}
