import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { SliceScheduler } from '../../../src/consensus/loop/slice-scheduler.js';
import type { RaftService } from '../../../src/consensus/raft.service.js';
import type { KeyValueStore } from '../../../src/state-machine/index.js';
import { Deadline } from '../../../src/services/context/request-context.js';
import { linearizable, ReadBarrier } from '../../../src/services/gateway/read-barrier.js';

/** A barrier whose current slice another scan has spent. */
async function afterLongScan() {
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const store = { isBusy: false, revision: () => 7, step: () => (store.isBusy = false) };
  const raft = { level: 5, read: jest.fn(() => Promise.resolve()) };
  const barrier = new ReadBarrier(
    raft as unknown as RaftService,
    store as unknown as KeyValueStore,
    new SliceScheduler({ nowMs: () => nowMs }),
  );
  const call = { client: null, address: '', operation: '', deadline: new Deadline(60_000), isGone: () => false };
  const scan = <T>(read: () => T) => barrier.scan(call, linearizable, read);
  await scan(() => (nowMs += 20));
  return { barrier, store, raft, call, scan, advance: (ms: number) => (nowMs += ms) };
}

describe('a scan that waits for its slice', () => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  it('does not read a store that has become busy', async () => {
    const { store, scan } = await afterLongScan();
    setImmediate(() => (store.isBusy = true));
    expect(await scan(() => store.isBusy)).toBe(false);
  });

  it('does not read a store that has dropped its data', async () => {
    const { store, raft, scan } = await afterLongScan();
    setImmediate(() => {
      store.revision = () => 0;
      raft.read.mockRejectedValue(new Error('starting'));
    });
    await expect(scan(() => 'empty')).rejects.toThrow('starting');
  });

  it('is refused after its deadline', async () => {
    const { scan, advance } = await afterLongScan();
    setImmediate(advance, 60_000);
    await expect(scan(() => 'page')).rejects.toMatchObject({ code: 'OVERLOADED' });
  });

  it('is refused at its deadline, without waiting for the scans before it', async () => {
    const { barrier, call, scan, advance } = await afterLongScan();
    const read = jest.fn(() => advance(200));
    const earlier = [scan(read), scan(read), scan(read)];
    const hasty = barrier.scan({ ...call, deadline: new Deadline(10) }, linearizable, read);
    await expect(hasty).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect(read.mock.calls.length).toBeLessThan(earlier.length);
    await Promise.all(earlier);
    await scan(() => 'later');
    expect(read).toHaveBeenCalledTimes(earlier.length);
  });

  it('is skipped once its client has gone', async () => {
    const { scan, call } = await afterLongScan();
    call.isGone = () => true;
    await expect(scan(() => 'page')).rejects.toMatchObject({ code: 'OVERLOADED' });
  });

  it('passes on the error of its read', async () => {
    const { scan } = await afterLongScan();
    await expect(scan(() => decodeURIComponent('%'))).rejects.toThrow('URI malformed');
  });
});
