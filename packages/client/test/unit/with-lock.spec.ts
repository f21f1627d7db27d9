import { hostname } from 'node:os';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { attachClient, scheduled, WithLock } from '../../src/nestjs/index.js';

class Jobs {
  @WithLock('nightly', { oncePer: '24h' })
  shared(_tenant?: unknown): Promise<void> {
    return Promise.resolve();
  }

  @WithLock((tenant: string) => `nightly/${tenant}`, { oncePer: '24h' })
  separate(_tenant?: unknown): Promise<void> {
    return Promise.resolve();
  }

  @WithLock('nightly')
  always(_tenant?: unknown): Promise<void> {
    return Promise.resolve();
  }

  async each(): Promise<void> {
    await this.shared('north');
    await this.shared('south');
  }
}

const lock = jest.fn((_name: string, _options: object) => Promise.resolve());
let jobs: Jobs;
let warnings: unknown[];

beforeEach(() => {
  jest.useFakeTimers();
  jobs = attachClient(new Jobs(), { lock });
  warnings = [];
  jest.spyOn(Logger.prototype, 'warn').mockImplementation((line: unknown) => {
    warnings.push(line);
  });
});

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

it('names the host and the process that hold the lock', async () => {
  await jobs.always();
  expect(lock.mock.lastCall?.[1]).toMatchObject({ value: `${hostname()} (pid ${process.pid})` });
});

it.each<['shared' | 'separate' | 'always', unknown[], number, number]>([
  ['shared', ['north', 'south', 'west'], 1, 1],
  ['shared', [{ id: 1 }, { id: 1 }], 1, 0],
  ['shared', ['Monday', 'Tuesday'], 23, 0],
  ['separate', ['north', 'south'], 1, 0],
  ['always', ['north', 'south'], 1, 0],
])('%s, scheduled for %j at intervals of %i hours, logs %i warnings', async (method, tenants, hours, count) => {
  for (const tenant of tenants) {
    await scheduled(jobs, method, tenant)();
    jest.advanceTimersByTime(hours * 3_600_000);
  }
  expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/^Jobs\.shared .*different arguments/)));
});

it('warns of different arguments from a scheduled method, but not from a manual call', async () => {
  await jobs.each();
  expect(warnings).toEqual([]);
  await scheduled(jobs, 'each')();
  expect(warnings).toHaveLength(1);
});
