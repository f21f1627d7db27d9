import { setTimeout as pause } from 'node:timers/promises';

const POLL_INTERVAL_MS = 100;

/**
 * Asks again and again, and resolves with the first answer that is not null.
 *
 * @param failure - What to say when there is none in time.
 * @throws Error with the text of `failure`.
 */
export async function eventually<Answer>(
  ask: () => Promise<Answer | null>,
  { timeoutMs, failure }: { readonly timeoutMs: number; readonly failure: () => string },
): Promise<Answer> {
  const untilMs = performance.now() + timeoutMs;
  for (;;) {
    const answer = await ask();
    if (answer !== null) {
      return answer;
    }
    if (performance.now() > untilMs) {
      throw new Error(failure());
    }
    await pause(POLL_INTERVAL_MS);
  }
}
