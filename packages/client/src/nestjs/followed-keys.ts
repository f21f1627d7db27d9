import type { Logger } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import type { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import { messageOf } from '../message-of.js';
import { isInterruption, isUntrusted } from '../requests/verdict.js';
import type { WatchCache } from '../watching/watch-cache.js';
import type { Selected } from '../watching/selection.js';
import type { WatchEvent } from '../watching/watch.js';

interface Following {
  readonly selected: Selected;
  /** Ended here when the client is closed. */
  readonly scope: Scope;
  /** A persistent one of that scope. */
  readonly loop: BackgroundLoop;
  /** Hears of each event that the copy has taken, with the keys that it has changed. The next event waits for it. */
  readonly onEvent: (changed: readonly string[], event: WatchEvent) => Promise<void> | void;
}

/** Lets a copy follow the selected keys, until the scope ends or the client is closed. Never rejects. */
export async function followKeys(
  client: RaftdbClient,
  cache: WatchCache,
  { selected, scope, loop, onEvent }: Following,
): Promise<void> {
  const { signal } = scope;
  const options = {
    ...selected,
    initial: true,
    progress: true,
    signal,
    loop,
    onOtherCluster: cache.forgetRevisions,
  };
  try {
    for await (const event of client.watch(options)) {
      await onEvent(cache.take(event), event);
    }
  } catch (error) {
    // The loop outlasts every error of the store, so this is an invalid selection or the end of the scope.
    loop.setProblem(error);
    return;
  }
  scope.end();
}

/** Logs every refusal of background work, but of an outage only the first error, and an untrusted certificate. */
export function logFailure(
  logger: Logger,
  loop: BackgroundLoop,
  error: unknown,
  line: (reason: string) => string,
): void {
  if (!isInterruption(error)) {
    logger.error(line(messageOf(error)));
  } else if (loop.failureCount === 1 || (loop.isErrorNew && isUntrusted(error))) {
    logger.warn(line(error.message));
  }
}

/** The first few of some keys, for a message. The quotes keep control characters out of a log. */
export function namesOf(keys: readonly string[]): string {
  const shown = keys.slice(0, 5).map((key) => JSON.stringify(key));
  return shown.join(', ') + (keys.length > shown.length ? ` and ${keys.length - shown.length} more` : '');
}
