import { setImmediate as nextTurn } from 'node:timers/promises';
import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import type { LogStore, StoredIdentity } from '../ports/log-store.port.js';
import { ignoreVerification } from '../ports/snapshot-store.port.js';
import type { SnapshotStore } from '../ports/snapshot-store.port.js';
import type { StateMachine } from '../ports/state-machine.port.js';
import type { DurableState, LogIndex, NodeId, SnapshotMetadata } from '../../raft/index.js';
import { emptyHardState } from '../../raft/index.js';
import { CorruptStateError, damagedData } from '../callers/consensus.errors.js';
import { RestoreAhead } from '../snapshots/install-snapshot.js';

/** Chunks of a snapshot that are read from the store at the same time. */
const chunksAheadMax = 4;

export interface Stores {
  readonly log: LogStore;
  readonly snapshots: SnapshotStore;
}

/** What a start finds. `isEmpty`: the node never belonged to a cluster. */
export interface LoadedState {
  readonly identity: StoredIdentity;
  readonly durable: DurableState;
  readonly isEmpty: boolean;
}

/**
 * Reads log, hard state and snapshot, and installs the snapshot in the state machine. Then it converts the stored data.
 *
 * @param freeCapacity - Called before a snapshot is read into memory.
 * @throws StorageError, NewerFormatError or CorruptStateError if the data cannot be used; nothing was changed then.
 */
export async function loadState(
  stores: Stores,
  stateMachine: StateMachine,
  nodeId: NodeId,
  freeCapacity: () => Promise<void> = () => Promise.resolve(),
): Promise<LoadedState> {
  const ahead = new RestoreAhead(stateMachine);
  stores.snapshots.onVerification = (step) => {
    ahead.record(step);
    // Node handles the messages of a worker for as long as they keep coming. Without a pause, probes would wait for the whole snapshot.
    return step.kind === 'begin' ? freeCapacity() : nextTurn();
  };
  try {
    return await loadWith(stores, { stateMachine, ahead, freeCapacity }, nodeId);
  } finally {
    stores.snapshots.onVerification = ignoreVerification;
  }
}

/** Where a snapshot is installed. */
interface Target {
  readonly stateMachine: StateMachine;
  readonly ahead: RestoreAhead;
  readonly freeCapacity: () => Promise<void>;
}

async function loadWith(stores: Stores, target: Target, nodeId: NodeId): Promise<LoadedState> {
  const { identity, hardState, entries } = await stores.log.open(nodeId);
  const snapshot = await installNewest(stores.snapshots, target, entries[0]?.index ?? null);
  const lastIndex = Math.max(entries.at(-1)?.index ?? 0, snapshot?.lastIncludedIndex ?? 0);
  const durable = { hardState: hardState ?? emptyHardState, snapshot, entries };
  if (durable.hardState.commitIndex > lastIndex) {
    throw damagedData(
      `the stored commit index ${durable.hardState.commitIndex} lies after the last entry ${lastIndex}`,
    );
  }
  await stores.log.convert();
  return { identity, durable, isEmpty: hardState === null && entries.length === 0 && snapshot === null };
}

/**
 * Installs the newest whole snapshot in the state machine: the one before the newest if that has a damaged chunk.
 *
 * @param firstIndex - Of the log; null if it is empty.
 * @returns Null if there never was a snapshot: the state machine is empty then.
 */
async function installNewest(
  snapshots: SnapshotStore,
  { stateMachine, ahead, freeCapacity }: Target,
  firstIndex: LogIndex | null,
): Promise<SnapshotMetadata | null> {
  let snapshot = await snapshots.latest();
  for (;;) {
    requireContiguous(snapshot, firstIndex);
    if (snapshot === null) {
      stateMachine.reset();
      return null;
    }
    try {
      if (!ahead.finish(snapshot)) {
        await freeCapacity();
        await installSnapshot(snapshots, stateMachine, snapshot);
      }
      return snapshot;
    } catch (error) {
      const other: SnapshotMetadata | null = await snapshots.latest();
      if (other?.lastIncludedIndex === snapshot.lastIncludedIndex) {
        throw error;
      }
      snapshot = other;
    }
  }
}

/** Entries that may have been acknowledged are missing if the log begins after the end of the snapshot. */
function requireContiguous(snapshot: SnapshotMetadata | null, firstIndex: number | null): void {
  const snapshotIndex = snapshot?.lastIncludedIndex ?? 0;
  if (firstIndex !== null && firstIndex > snapshotIndex + 1) {
    throw damagedData(`the log begins at ${firstIndex}, but the snapshot ends at ${snapshotIndex}`);
  }
}

async function installSnapshot(
  snapshots: SnapshotStore,
  stateMachine: StateMachine,
  metadata: SnapshotMetadata,
): Promise<void> {
  const reader = stateMachine.startRestore();
  try {
    for await (const chunk of chunksOf(snapshots, metadata)) {
      reader.add(chunk);
    }
    reader.finish();
  } catch (error) {
    if (error instanceof NewerFormatError) {
      throw new NewerFormatError(
        `the snapshot at entry ${metadata.lastIncludedIndex} was written by a newer version (${error.message}): ` +
          'start that version again; nothing was changed here',
      );
    }
    if (error instanceof MalformedBytesError) {
      const what = `the snapshot at entry ${metadata.lastIncludedIndex} cannot be loaded (${error.message})`;
      throw new CorruptStateError(what, { cause: error });
    }
    throw error;
  }
}

/** The chunks in order. The store reads the next ones while the caller works on this one. */
async function* chunksOf(snapshots: SnapshotStore, metadata: SnapshotMetadata): AsyncGenerator<Uint8Array, void> {
  const { lastIncludedIndex: index, chunkCount } = metadata;
  const ahead: Promise<Uint8Array | null>[] = [];
  for (let chunk = 0; chunk < chunkCount; chunk += 1) {
    for (let next = chunk + ahead.length; next < Math.min(chunkCount, chunk + chunksAheadMax); next += 1) {
      const read = snapshots.read(index, next);
      // If an earlier chunk fails, nobody awaits this one.
      read.catch(() => undefined);
      ahead.push(read);
    }
    const data = await ahead.shift();
    if (data === undefined || data === null) {
      throw damagedData(`chunk ${chunk} of the snapshot at entry ${index} is missing`);
    }
    yield data;
  }
}
