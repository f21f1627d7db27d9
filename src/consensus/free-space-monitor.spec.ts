import { setImmediate } from 'node:timers/promises';
import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import type { TaskRunner } from '../platform/lifecycle/task-runner.js';
import { FreeSpace } from './ports/free-space.port.js';
import type { ConsensusSettings } from './consensus.config.js';
import { FreeSpaceMonitor } from './free-space-monitor.js';
import type { Replica } from './replica.js';

const state = { isStorageFull: false };
let freeBytes: number | null;
let changes: boolean[];
let replica: Replica;
let monitor: FreeSpaceMonitor;

class SettableSpace extends FreeSpace {
  bytes() {
    return Promise.resolve(freeBytes);
  }
}

beforeEach(() => {
  Logger.overrideLogger(false);
  changes = [];
  state.isStorageFull = false;
  const submit = ({ isFull }: { isFull: boolean }) => changes.push((state.isStorageFull = isFull));
  replica = { node: { core: { state }, submit } } as unknown as Replica;
  monitor = new FreeSpaceMonitor({ storageReserveBytes: 800 } as ConsensusSettings, replica, new SettableSpace(), {
    runNow: () => monitor.run(),
  } as unknown as TaskRunner);
});

async function runWith(free: number | null): Promise<boolean[]> {
  freeBytes = free;
  await monitor.run();
  return changes;
}

describe('FreeSpaceMonitor', () => {
  it('says when less than the reserve is free, once', async () => {
    expect(await runWith(800)).toEqual([]);
    expect(await runWith(799)).toEqual([true]);
    expect(await runWith(10)).toEqual([true]);
  });

  it('says that there is room only with a margin above the reserve', async () => {
    await runWith(0);
    expect(await runWith(899)).toEqual([true]);
    expect(await runWith(900)).toEqual([true, false]);
  });

  it('changes nothing where nobody can say', async () => {
    await runWith(0);
    expect(await runWith(null)).toEqual([true]);
  });

  it('does not probe the storage while there is no core', async () => {
    const probe = jest.spyOn(SettableSpace.prototype, 'bytes');
    await runWith(0);
    Object.assign(replica, { node: null });
    await runWith(0);
    expect(probe).toHaveBeenCalledTimes(1);
  });

  it('tells a new core at once', async () => {
    await runWith(0);
    state.isStorageFull = false;
    replica.onRunning();
    await setImmediate();
    expect(changes).toEqual([true, true]);
  });
});
