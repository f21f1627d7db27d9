import { describe, expect, it } from '@jest/globals';
import { at } from '../../shared/lib/assert.js';
import type { Entry } from '../../raft/index.js';
import { encodeBatches } from './batch-codec.js';
import type { EntryBatch } from './batch-codec.js';
import type { OpenedLog } from './log.repository.js';
import { SqlLogStore } from './sql-log-store.js';
import { StorageClient } from './storage-client.js';

/** A client of tables that hold these batches. */
class FixedClient extends StorageClient {
  constructor(private readonly batches: readonly EntryBatch[]) {
    super({ onWarning: () => undefined, onFailure: () => undefined });
  }

  protected async connect(nodeId: string, take: (batch: EntryBatch) => void): Promise<OpenedLog> {
    await Promise.resolve();
    this.batches.forEach(take);
    return { identity: { nodeId, instanceId: 'i', clusterId: null, bootNumber: 1 }, hardState: null, rival: null };
  }

  protected ask(): Promise<never> {
    return Promise.reject(new Error('nothing is asked'));
  }

  protected disconnect(): Promise<void> {
    return Promise.resolve();
  }
}

function batchOf(place: { index: number; term: number; timeMs: number }): EntryBatch {
  const entry: Entry = { ...place, kind: 'noop', proposal: null, data: new Uint8Array(0) };
  return at(encodeBatches([entry]), 0);
}

describe('a log that is read back', () => {
  const first = batchOf({ index: 1, term: 3, timeMs: 30 });

  it('is one list over all batches', async () => {
    const log = new SqlLogStore(new FixedClient([first, batchOf({ index: 2, term: 3, timeMs: 30 })]));

    expect((await log.open('n1')).entries.map((entry) => entry.index)).toEqual([1, 2]);
  });

  it.each([
    ['term', { index: 2, term: 2, timeMs: 30 }],
    ['time', { index: 2, term: 3, timeMs: 29 }],
  ])('is damaged when the %s goes back from one batch to the next', async (_what, place) => {
    const log = new SqlLogStore(new FixedClient([first, batchOf(place)]));

    await expect(log.open('n1')).rejects.toMatchObject({ code: 'CORRUPT' });
  });
});
