import { setTimeout as sleep } from 'node:timers/promises';

/** Far above every timeout that the tests ask for, and above what a busy machine needs, in milliseconds. */
export const patienceMs = 90_000;

interface PollOptions {
  /** The message of the error after the timeout. */
  readonly failure: () => string;
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
}

/** What a poll returns until the awaited state is reached. */
type Pending = false | null | undefined;

/** Polls a state that raises no event, and resolves with the first result. An error of `read` ends the wait. */
export async function eventually<Result>(
  read: () => Promise<Result | Pending> | Result | Pending,
  { failure, timeoutMs = patienceMs, intervalMs = 20 }: PollOptions,
): Promise<Result> {
  // Tests freeze or fake the other clocks.
  const untilSeconds = process.uptime() + timeoutMs / 1000;
  for (;;) {
    const result = await read();
    if (result !== false && result !== null && result !== undefined) {
      return result;
    }
    if (process.uptime() > untilSeconds) {
      throw new Error(failure());
    }
    await sleep(intervalMs);
  }
}

/** As {@link eventually}, for a condition. */
export async function until(holds: () => Promise<boolean> | boolean, what = String(holds)): Promise<void> {
  await eventually(holds, { failure: () => `timed out waiting for: ${what}` });
}
