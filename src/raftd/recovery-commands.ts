import { RaftLog } from '../raft/index.js';
import type { DurableState } from '../raft/index.js';
import { lowestBase } from '../shared/rules/revision-bump.js';
import { encodeCommand, authLevel } from '../state-machine/index.js';
import type { KeyValueStore } from '../state-machine/index.js';

/**
 * The first commands of a new epoch. The last one raises the revision, so that a client that has read a revision which the survivor
 * lacks does not find it again on another write.
 *
 * Below level 5, a lock that is freed by the grant of another one is passed on by the next command, at the revision that follows the one
 * before that command. That would undo the bump, so a command without an effect of its own precedes it for each link of such a chain.
 *
 * @param store - Holds the snapshot of `durable`. It is used as scratch space, so reset it afterwards.
 */
export function recoveryCommands(store: KeyValueStore, durable: DurableState, revisionBump: number): Uint8Array[] {
  const log = new RaftLog(durable.snapshot, durable.entries);
  const timeMs = replay(store, log, durable.snapshot?.lastIncludedTimeMs ?? 0);
  // The new configuration comes first.
  const links = countChainedGrants(store, { firstIndex: log.lastIndex + 2, timeMs });
  const toBase = Math.max(0, lowestBase(revisionBump, Date.now()) - store.revision());
  return [...Array.from({ length: links }, () => levelCommand(0)), levelCommand(toBase + revisionBump)];
}

/** Applies the commands after the snapshot. @returns The time of the log at its end. */
function replay(store: KeyValueStore, log: RaftLog, snapshotTimeMs: number): number {
  let timeMs = snapshotTimeMs;
  for (let index = log.snapshotIndex + 1; index <= log.lastIndex; index += 1) {
    const entry = log.entry(index);
    timeMs = entry?.timeMs ?? timeMs;
    if (entry?.kind === 'command') {
      store.apply(entry);
    }
  }
  return timeMs;
}

/**
 * How many commands without an effect of their own still move the revision, by passing on a lock. Each of them removes a waiter, so the
 * count is finite. They are applied to `store`, because only a grant shows whether it frees another lock.
 */
function countChainedGrants(
  store: KeyValueStore,
  { firstIndex, timeMs }: { readonly firstIndex: number; readonly timeMs: number },
): number {
  const grantsLock = (index: number): boolean => {
    const revision = store.revision();
    store.apply({ index, timeMs, data: levelCommand(0) });
    return store.revision() !== revision;
  };
  let count = 0;
  while (grantsLock(firstIndex + count)) {
    count += 1;
  }
  return count;
}

/** A higher level stays. Raising it further is left to the recovered cluster, which knows what its members can read. */
function levelCommand(revisionBump: number): Uint8Array {
  return encodeCommand({ idempotency: null, command: { kind: 'level', level: authLevel, revisionBump } });
}
