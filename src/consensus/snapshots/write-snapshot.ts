import { performance } from 'node:perf_hooks';
import { ByteWriter } from '../../shared/lib/bytes.js';
import type { Scheduler } from '../ports/scheduler.port.js';
import type { SnapshotStore } from '../ports/snapshot-store.port.js';
import type { SnapshotMetadata } from '../../raft/index.js';
import type { SnapshotPlan } from '../contract/loop-effects.js';

/** Bytes of a chunk at most: a row of the store, a message to a follower, and no longer than the state machine reads. */
const chunkBytesMax = 256 * 1024;

/** Milliseconds of work between two pauses for requests. */
const WORK_MS = 1;

/**
 * Writes a state of this node, with pauses for requests, and makes it the newest snapshot, durable when the promise
 * resolves.
 *
 * @param beforeChunk - Called before each chunk; a rejection ends the work, and the draft stays.
 */
export async function writeSnapshot(
  store: SnapshotStore,
  plan: SnapshotPlan,
  scheduler: Scheduler,
  beforeChunk: (chunk: number) => Promise<void> = () => Promise.resolve(),
): Promise<SnapshotMetadata> {
  let chunkCount = 0;
  let byteCount = 0;
  await store.begin('local');
  for await (const chunk of chunksOf(plan, scheduler)) {
    await beforeChunk(chunkCount);
    await store.write('local', chunkCount, chunk);
    chunkCount += 1;
    byteCount += chunk.length;
  }
  const metadata = { ...plan.position, chunkCount, byteCount };
  await store.commit('local', metadata);
  return metadata;
}

/** Joins the pieces to chunks, with pauses. Each chunk overwrites the one before it. */
async function* chunksOf({ pieces, isUrgent }: SnapshotPlan, scheduler: Scheduler): AsyncGenerator<Uint8Array, void> {
  const chunk = new ByteWriter(chunkBytesMax);
  let workMs = 0;
  for (const [piece, pieceMs] of timed(pieces)) {
    if (chunk.size > 0 && chunk.size + piece.length > chunkBytesMax) {
      yield chunk.finish();
      chunk.clear();
    }
    chunk.raw(piece);
    workMs += pieceMs;
    if (workMs >= WORK_MS) {
      await new Promise<void>((resume) => {
        scheduler.pause(isUrgent?.() === true ? 0 : workMs, resume);
      });
      workMs = 0;
    }
  }
  if (chunk.size > 0) {
    yield chunk.finish();
  }
}

/** Each piece with the milliseconds that it took to produce. */
function* timed(pieces: Iterable<Uint8Array>): Generator<readonly [piece: Uint8Array, workMs: number], void> {
  let sinceMs = performance.now();
  for (const piece of pieces) {
    yield [piece, performance.now() - sinceMs];
    sinceMs = performance.now();
  }
}
