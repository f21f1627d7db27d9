import { RaftLog } from '../raft/index.js';
import type { DurableState } from '../raft/index.js';
import { encodeCommand, authLevel } from '../state-machine/index.js';
import type { KeyValueStore } from '../state-machine/index.js';

/**
 * The first commands of a new epoch. The last one raises the revision, so that a client that has read a revision which the survivor
 * lacks does not find it again on another write.
 *
 * Below level 5, a lock that is freed by the grant of another one is passed on by the next command, at the revision that follows the one
 * before that command. That would undo the bump, so a command without an effect of its own precedes it for each link of such a chain.
 *
 * @param store - Holds the snapshot of `durable`. The log is applied to it, because only that shows the length of the chain.
 */
export function recoveryCommands(store: KeyValueStore, durable: DurableState, revisionBump: number): Uint8Array[] {
  const log = new RaftLog(durable.snapshot, durable.entries);
  let timeMs = durable.snapshot?.lastIncludedTimeMs ?? 0;
  for (let index = log.snapshotIndex + 1; index <= log.lastIndex; index += 1) {
    const entry = log.entry(index);
    timeMs = entry?.timeMs ?? timeMs;
    if (entry?.kind === 'command') {
      store.apply(entry);
    }
  }
  const commands: Uint8Array[] = [];
  // The new configuration comes first.
  for (let index = log.lastIndex + 2; ; index += 1) {
    const [revision, data] = [store.revision(), levelCommand(0)];
    store.apply({ index, timeMs, data });
    if (store.revision() === revision) {
      return [...commands, levelCommand(revisionBump)];
    }
    commands.push(data);
  }
}

/** A higher level stays. Raising it further would lock out members of version 0.2.0 in the middle of an upgrade. */
function levelCommand(revisionBump: number): Uint8Array {
  return encodeCommand({ idempotency: null, command: { kind: 'level', level: authLevel, revisionBump } });
}
