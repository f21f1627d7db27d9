import { expect, it } from '@jest/globals';
import { Arrivals, delayOf, isComplete } from '../../../scripts/bench/watch/arrivals.js';
import { stamped, stampsIn } from '../../../scripts/bench/watch/stamps.js';

const value = (timeUs: number): string => JSON.stringify(stamped(timeUs, 256));

it('a stamp is read from the events of raftdb and of etcd', () => {
  expect(value(1)).toHaveLength(256);
  const encoded = Buffer.from(stamped(1_234_567, 256)).toString('base64');
  const events = `data: {"changes":[{"value":${value(42)}},{"value":${value(43)}}]}\n{"kv":{"value":"${encoded}"}}\n`;
  expect(stampsIn(events)).toEqual([42, 43, 1_234_567]);
});

it('a change counts once the last reader has it', () => {
  const arrivals = new Arrivals();
  arrivals.note(`{"value":${value(1000)}}\n`, 2000);
  expect(isComplete(arrivals.received, { readers: 2, writes: 1 })).toBe(false);
  arrivals.note(`{"value":${value(1000)}}\n`, 5000);
  expect(isComplete(arrivals.received, { readers: 2, writes: 1 })).toBe(true);
  expect(isComplete(arrivals.received, { readers: 2, writes: 2 })).toBe(false);
  expect(delayOf(arrivals.received)).toEqual({ p50Ms: 4, p99Ms: 4 });
});
