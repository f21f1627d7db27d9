import type { Item, Written } from '../../../../src/shared/protocol/answers.js';
import type { Program } from '../program/program.js';

interface Condition {
  readonly key: string;
  readonly ifRevision: number | '*';
}

/** Requires that a conditional put succeeds only if its condition holds, and fails only if it does not. @throws What `put` throws. */
export async function trackCondition(
  { world, name }: Program,
  { key, ifRevision }: Condition,
  put: () => Promise<Written>,
): Promise<Written> {
  const { clock, ledger, reads, report } = world;
  const calledMs = clock.nowMs;
  const holds = (item: Item | undefined): boolean =>
    ifRevision === '*' ? item !== undefined : ifRevision === (item?.modRevision ?? 0);
  const what = `the put of ${name} at ${calledMs} ms to ${key} with ifRevision ${ifRevision}`;
  try {
    const written = await put();
    if (
      !ledger.epochs.some(
        (epoch) => epoch.endedMs >= calledMs && holds(epoch.itemsAt(key, written.revision - 1).get(key)),
      )
    ) {
      report.violate('linearizability', `${what} succeeded against its condition`);
    }
    return written;
  } catch (error) {
    if (world.client.hasCode(error, 'CONDITION_FAILED') && reads.statesSince(key, calledMs).every(holds)) {
      report.violate('linearizability', `${what} failed although its condition held`);
    }
    throw error;
  }
}
