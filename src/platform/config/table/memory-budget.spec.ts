import { expect, test } from '@jest/globals';
import { settingsOf } from '../../../raftd/embedded/start-options.js';
import { GIB, MIB } from '../values/setting-row.js';
import { defaultStoreBytes, usableBytes } from './memory-budget.js';

const node = { id: 'a', dataDir: 'unused', memoryBytes: GIB };

test.each([256, 384, 512, 1024, 2048, 8192])('the defaults for %d MiB add up to less than is usable', (mib) => {
  const limits = settingsOf({ ...node, memoryBytes: mib * MIB });
  const state = limits.storeBytesMax + limits.historyBytesMax + limits.idempotencyReserveBytes + limits.logBytesMax;
  const inFlight = limits.httpRequestBytesMax + limits.httpResponseBytesMax + limits.outboxBytesMax;
  expect(state + inFlight).toBeLessThan(usableBytes(mib * MIB));
});

test('a given limit wins, and takes its excess from the default quota', () => {
  const usual = settingsOf(node);
  const historyBytesMax = usual.historyBytesMax + 100 * MIB;
  const changed = settingsOf({ ...node, historyBytesMax });
  expect([usual.isHistorySizeGiven, changed.isHistorySizeGiven]).toEqual([undefined, true]);
  expect(changed.historyBytesMax).toBe(historyBytesMax);
  expect((usual.storeBytesMax - changed.storeBytesMax) / MIB).toBeCloseTo(100, -1);
  expect(settingsOf({ ...node, historyBytesMax, storeBytesMax: 2 * GIB }).storeBytesMax).toBe(2 * GIB);
});

test('the default quota respects the limit of the heap', () => {
  expect(defaultStoreBytes(settingsOf(node), 100 * MIB)).toBe(200 * MIB);
});
