import { afterEach, expect, jest, test } from '@jest/globals';
import { Watch } from './watch.js';

class CountingWatch extends Watch {
  readonly lookOnce = jest.fn(() => Promise.resolve());

  async start(): Promise<void> {
    await this.look();
    this.lookEvery(1000);
  }
}

afterEach(() => {
  jest.useRealTimers();
});

test('a task that starts after the shutdown has begun neither runs nor leaves a timer', async () => {
  jest.useFakeTimers();
  const watch = new CountingWatch();
  watch.beforeApplicationShutdown();
  await watch.start();
  expect([watch.lookOnce.mock.calls.length, jest.getTimerCount()]).toEqual([0, 0]);
});
