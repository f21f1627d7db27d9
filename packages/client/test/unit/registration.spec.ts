import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { outcomeAfter, problem, scriptedClient, useVirtualTime } from '../support/scripted-client.js';

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

it('recognizes a former lease of its own, which a quorum recovery has brought back', async () => {
  let leaseCount = 0;
  let storedLease: string | undefined;
  const { client } = scriptedClient(({ method, path }) => {
    if (path === '/lease') {
      leaseCount += 1;
      return Response.json({ lease: String(leaseCount), ttlMs: 3000 });
    }
    storedLease = method === 'PUT' ? /lease=(\d+)/.exec(path)?.[1] : storedLease;
    return path === '/lease/1/keepalive'
      ? problem(404, 'LEASE_NOT_FOUND')
      : Response.json({ key: 'web/a', value: 0, modRevision: 1, revision: 1, lease: storedLease });
  });
  const registration = await client.register('web', 0, { id: 'a', ttl: '3s' });
  await jest.advanceTimersByTimeAsync(5000);
  expect(storedLease).toBe('2');
  storedLease = '1';
  expect(await outcomeAfter(10, registration.setValue(1))).toBeUndefined();
  expect(storedLease).toBe('2');
  await outcomeAfter(10, client.close());
});
