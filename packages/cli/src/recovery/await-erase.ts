import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, ClusterWarnings, Warning } from '../../../../src/shared/protocol/cluster.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import type { Context } from '../command.js';
import { inLine } from '../output/escape.js';

export interface EraseProgress {
  /** The members that may still have the values in their files, or do not report. */
  readonly unfinished: readonly string[];
  readonly remnants: readonly Warning[];
}

interface Survey extends EraseProgress {
  /** `settled`: all have finished or need an operator. `unknown`: the node has not loaded its data, and so knows no members. */
  readonly state: 'settled' | 'working' | 'heldUp' | 'unknown';
}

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
    const { state, ...progress } = await survey(client, index, finished);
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

/** @param finished - Gets the members that have finished, because a later erase gives them new remnants. */
async function survey(client: RaftdbClient, index: number, finished: Set<string>): Promise<Survey> {
  const [{ members }, { storage, warnings }] = await Promise.all([
    client.request<Cluster>('GET', '/cluster'),
    client.request<ClusterWarnings>('GET', '/cluster/warnings'),
  ]);
  const remnants = warnings.filter(({ code, member }) => code === 'REMNANTS' && !finished.has(member));
  const purged = storage.filter(({ erasedIndex }) => erasedIndex >= index);
  for (const { member, hasRemnants } of purged) {
    if (!hasRemnants && !remnants.some((warning) => warning.member === member)) {
      finished.add(member);
    }
  }
  const unfinished = members.map(({ id }) => id).filter((id) => !finished.has(id));
  const areAllAmong = (some: typeof storage): boolean =>
    unfinished.every((id) => some.some(({ member }) => member === id));
  if (areAllAmong(purged.filter(({ needsOperator }) => needsOperator === true))) {
    return { unfinished, remnants, state: members.length === 0 ? 'unknown' : 'settled' };
  }
  return { unfinished, remnants, state: remnants.length === 0 && areAllAmong(storage) ? 'working' : 'heldUp' };
}
