import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { BodyMemory, Share } from '../../src/proxy/body-memory.js';

const [chunkBytes, chunkCount, limitBytes] = [20_000, 20, 200_000];
const bodyBytes = chunkBytes * chunkCount;

const chunksOf = (byte: number) => Array.from({ length: chunkCount }, () => Buffer.alloc(chunkBytes, byte));

it.each<[string, (bytes: number) => number]>([
  ['known', () => bodyBytes],
  ['unknown', (bytes) => Math.min(2 * bytes, bodyBytes)],
])('bodies of %s length all arrive, and exceed the limit by two of them at most', async (_length, capacityFor) => {
  const memory = new BodyMemory(limitBytes);
  let peakBytes = 0;
  const read = async (byte: number): Promise<boolean> => {
    const done = new AbortController();
    const body = await new Share(memory, done.signal, null).collect(Readable.from(chunksOf(byte)), capacityFor);
    await setImmediate();
    peakBytes = Math.max(peakBytes, memory.budget.usedBytes);
    done.abort();
    return body.equals(Buffer.concat(chunksOf(byte)));
  };
  expect(await Promise.all(Array.from({ length: 30 }, (_, byte) => read(byte)))).not.toContain(false);
  expect(peakBytes).toBeGreaterThanOrEqual(bodyBytes);
  expect(peakBytes).toBeLessThanOrEqual(limitBytes + 2 * bodyBytes);
  expect([memory.budget.usedBytes, memory.overdraft.usedBytes]).toEqual([0, 0]);
});

it('a body stops waiting when its caller has gone', async () => {
  const memory = new BodyMemory(limitBytes);
  const [holder, waiter] = [new AbortController(), new AbortController()];
  new Share(memory, holder.signal, null).take(limitBytes);
  const body = new Share(memory, waiter.signal, null).collect(Readable.from(chunksOf(0)), () => bodyBytes);
  await setImmediate();
  waiter.abort(new Error('gone'));
  await expect(body).rejects.toThrow('gone');
  holder.abort();
  expect(memory.budget.isFull).toBe(false);
});
