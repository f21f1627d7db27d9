import { Inject, Injectable } from '@nestjs/common';
import { afterEach, expect, jest, test } from '@jest/globals';
import { TokenBucket } from 'limiter';
import { raiseLevel, startHttp } from '../../../../test/support/http/http-harness.js';
import type { HttpHarness } from '../../../../test/support/http/http-harness.js';
import { RaftdbHealth, WithLock } from '../../src/nestjs/index.js';
import { closeReplicas, startReplica } from '../support/replicas.js';
import { listenOnLoopback } from '../../../../test/support/ports.js';

@Injectable()
class Report {
  runs = 0;

  constructor(@Inject(RaftdbHealth) readonly health: RaftdbHealth) {}

  @WithLock('report', { oncePer: '1h' })
  run(): Promise<void> {
    this.runs += 1;
    return Promise.resolve();
  }
}

let http: HttpHarness;

async function startLimited(clientRequestsPerSecond: number): Promise<string> {
  http = await startHttp({ clientRequestsPerSecond, clientLockWaitsMax: 1 });
  raiseLevel(http.store);
  return `127.0.0.1:${await listenOnLoopback(http.app)}`;
}

afterEach(async () => {
  jest.restoreAllMocks();
  await closeReplicas();
  await http.close();
});

test('replicas that exceed their limits run a job once, and no call fails', async () => {
  const endpoints = await startLimited(4);
  const replicas = await Promise.all([1, 2, 3].map(() => startReplica(Report, { endpoints, timeoutMs: 120_000 })));
  await Promise.all(replicas.map((replica) => replica.run()));
  expect(replicas.map(({ runs }) => runs).sort()).toEqual([0, 0, 1]);
});

test('an application that has used up its rate stays healthy', async () => {
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  const { health } = await startReplica(Report, { endpoints: await startLimited(1) });
  await http.app.inject({ method: 'PUT', url: '/key/a', payload: '1' });
  expect((await http.app.inject({ url: '/key' })).statusCode).toBe(429);
  expect(await health.isHealthy('raftdb', 15_000)).toEqual({ raftdb: { status: 'up' } });
});
