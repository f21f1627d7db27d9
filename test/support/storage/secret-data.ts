import { createHash } from 'node:crypto';
import { cipherOf } from '../../../src/storage/sql/row-cipher.js';
import { append, entries, hardState, takeSnapshot } from './samples.js';
import type { StartedStores } from './store-fixture.js';

export const [keyA, keyB] = ['a'.repeat(64), 'b'.repeat(64)];
export const idOf = (key: string): string | null => cipherOf(key).id;

/** The entry of the erase. What comes before it has the text `CANARY-OLD`, and the rest `CANARY-NEW`. */
export const eraseIndex = 5;

/** Long enough for overflow pages and for TOAST, and not compressible. */
function dataAt(index: number, bytes: number): Uint8Array {
  const noise = createHash('shake256', { outputLength: bytes }).update(String(index)).digest();
  return new Uint8Array(Buffer.concat([Buffer.from(index < eraseIndex ? 'CANARY-OLD' : 'CANARY-NEW'), noise]));
}

/** Opens the stores as a start does. */
export async function started(stores: StartedStores): Promise<StartedStores> {
  await stores.log.open('n1');
  await stores.log.convert();
  return stores;
}

/** Removes what precedes the erase, as a node does in its turn. */
export async function erase({ log }: Pick<StartedStores, 'log'>): Promise<void> {
  if (await log.purge(eraseIndex)) {
    await log.scrub(null);
  }
}

/** Writes nine entries in three batches, and snapshots at 1 (since deleted), 2 and 6. */
export async function fill({ log, snapshots }: StartedStores, bytes = 5000): Promise<void> {
  for (const first of [1, 4, 7]) {
    const batch = entries({ first, last: first + 2 }).map((entry) => ({ ...entry, data: dataAt(entry.index, bytes) }));
    await log.write(append(batch, hardState(1, first + 2)));
  }
  for (const index of [1, 2, 6]) {
    await takeSnapshot(snapshots, index, { chunks: [dataAt(index, bytes), dataAt(index, 2 * bytes)] });
  }
  await snapshots.latest();
}

/** Starts the stores, verifies what {@link fill} has written, and closes them. @returns Where the log and the snapshot begin. */
export async function verified(
  { log, snapshots }: StartedStores,
  bytes = 5000,
): Promise<{ firstIndex: number; snapshotIndex: number }> {
  try {
    const { entries: stored, hardState: state } = await log.open('n1');
    await log.convert();
    const snapshotIndex = (await snapshots.latest())?.lastIncludedIndex ?? 0;
    const firstIndex = stored[0]?.index ?? 0;
    const found = [
      ...stored.map(({ data }) => data),
      await snapshots.read(snapshotIndex, 0),
      await snapshots.read(snapshotIndex, 1),
    ];
    const wanted = [
      ...entries({ first: firstIndex, last: 9 }).map(({ index }) => dataAt(index, bytes)),
      dataAt(snapshotIndex, bytes),
      dataAt(snapshotIndex, 2 * bytes),
    ];
    if (
      state?.commitIndex !== 9 ||
      !Buffer.concat(found.map((data) => data ?? Buffer.of())).equals(Buffer.concat(wanted))
    ) {
      throw new Error(
        `the data from entry ${firstIndex} and the snapshot at ${snapshotIndex} are not what was written`,
      );
    }
    return { firstIndex, snapshotIndex };
  } finally {
    await log.close();
  }
}
