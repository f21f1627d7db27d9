import { afterEach, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { RaftdbClient } from '../../src/index.js';
import { attachClient, LeaderOnly, scheduled, WithLock } from '../../src/nestjs/index.js';

class Jobs {
  @WithLock('nightly', { oncePer: '24h', waitMs: 1000 })
  locked(): Promise<void> {
    return Promise.resolve();
  }

  @LeaderOnly('leader')
  leading(): Promise<void> {
    return Promise.resolve();
  }
}

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

it.each(['locked', 'leading'] as const)(
  'closing an attached client in an outage leaves no timer of a %s job',
  async (method) => {
    jest.useFakeTimers();
    const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
    const transport = { send: () => Promise.reject(new Error('offline')), close: () => undefined };
    const client = new RaftdbClient({ endpoints: '127.0.0.1', transport });
    const run = scheduled(attachClient(new Jobs(), client), method)();
    await jest.advanceTimersByTimeAsync(120_000);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('The store is unavailable'));
    await Promise.all([client.close(), jest.advanceTimersByTimeAsync(5000)]);
    expect(jest.getTimerCount()).toBe(0);
    await expect(run).resolves.toBeUndefined();
  },
);
