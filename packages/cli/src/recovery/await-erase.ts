import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, ClusterWarnings, Warning } from '../../../../src/shared/protocol/cluster.js';
import type { Context } from '../command.js';
import { inLine } from '../output/escape.js';

export interface EraseProgress {
  /** The members that may still have the values in their files, or do not report. */
  readonly unfinished: readonly string[];
  readonly remnants: readonly Warning[];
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
  // A later erase gives a member new remnants.
  const finished = new Set<string>();
  for (;;) {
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
    const nowMs = performance.now();
    if (remnants.length === 0 && unfinished.every((id) => storage.some(({ member }) => member === id))) {
      workingMs = nowMs;
    }
    const isOver =
      nowMs - startMs >= (waitMs ?? patienceMs.working) || (waitMs === null && nowMs - workingMs >= patienceMs.heldUp);
    const isSettled = unfinished.every((id) =>
      purged.some((each) => each.member === id && each.needsOperator === true),
    );
    // A node knows no members until it has loaded its data.
    if (members.length > 0 && (isOver || isSettled)) {
      return { unfinished, remnants };
    }
    if (isOver) {
      throw new Error('the node that responds knows no members.');
    }
    if (nowMs - notedMs >= noteMs) {
      notedMs = nowMs;
      output.note(`Waiting for ${inLine(unfinished.join(', '))}.`);
    }
    await sleep(pollMs);
  }
}
