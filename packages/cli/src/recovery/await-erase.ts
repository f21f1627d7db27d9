import { setTimeout as sleep } from 'node:timers/promises';
import { surveyErase } from '../../../../src/shared/protocol/erase-progress.js';
import type { EraseProgress } from '../../../../src/shared/protocol/erase-progress.js';
import type { Context } from '../command.js';
import { inLine } from '../output/escape.js';

const pollMs = 250;
const noteMs = 20_000;

/** Without a limit of the user: how long a member may be absent or held up, and how long healthy members may take. */
const patienceMs = { heldUp: 60_000, working: 30 * 60_000 };

/**
 * Waits until the erase at `index` has left every member, or until those that are left need an operator.
 *
 * @param waitMs - Null lets the wait depend on the members.
 */
export async function awaitErase(
  { client, output }: Pick<Context<unknown>, 'client' | 'output'>,
  index: number,
  waitMs: number | null,
): Promise<EraseProgress> {
  const startMs = performance.now();
  let [workingMs, notedMs] = [startMs, startMs];
  const finished = new Set<string>();
  for (;;) {
    const { state, ...progress } = await surveyErase(client, index, finished);
    const nowMs = performance.now();
    workingMs = state === 'working' ? nowMs : workingMs;
    const endMs =
      waitMs === null ? Math.min(startMs + patienceMs.working, workingMs + patienceMs.heldUp) : startMs + waitMs;
    if (state === 'unknown' && nowMs >= endMs) {
      throw new Error('the node that responds knows no members.');
    }
    if (state === 'settled' || nowMs >= endMs) {
      return progress;
    }
    if (state !== 'unknown' && nowMs - notedMs >= noteMs) {
      notedMs = nowMs;
      output.note(`Waiting for ${inLine(progress.unfinished.join(', '))}.`);
    }
    await sleep(pollMs);
  }
}
