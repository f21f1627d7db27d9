import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Work } from './reports.js';
import { nowMs } from './settings.js';

const stepMs = 25;

/**
 * Works in steps for `durationMs`, or until the signal aborts.
 *
 * A stalled process cannot be told anything, which no lock can help. So a moment counts as trusted only if the signal is
 * still clear after every timer that was due at that moment has fired. That holds however slow the machine is.
 */
export async function observeWork(
  signal: AbortSignal,
  durationMs: number,
): Promise<Pick<Work, 'startMs' | 'trustedUntilMs' | 'endMs' | 'wasTold'>> {
  const startMs = nowMs();
  let trustedUntilMs: number | null = null;
  for (;;) {
    const atMs = nowMs();
    await sleep(stepMs);
    await nextTurn();
    const wasTold = signal.aborted;
    trustedUntilMs = wasTold ? trustedUntilMs : atMs;
    if (wasTold || atMs - startMs >= durationMs) {
      return { startMs, trustedUntilMs, endMs: nowMs(), wasTold };
    }
  }
}
