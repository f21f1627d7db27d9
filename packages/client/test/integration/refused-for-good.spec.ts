import { afterEach, expect, it, jest } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { until } from '../../../../test/support/eventually.js';
import { FetchTransport } from '../../src/index.js';
import type { ClientOptions, HttpRequest } from '../../src/index.js';
import { WithLock } from '../../src/nestjs/index.js';
import { connect } from '../support/clients.js';
import { optionsThrough } from '../support/in-memory-server.js';
import { closeReplicas, startReplica } from '../support/replicas.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { pause, untilAborted } from '../support/waiting.js';

const refusal = { code: 'UNEXPECTED_ANSWER', status: 403 };

afterEach(closeReplicas);
useTestStore();

/** Through a proxy that refuses some requests, and passes the others. */
function refusing(isRefused: (request: HttpRequest) => boolean, status = 403): ClientOptions {
  const proxy = new FetchTransport(() => Promise.resolve(new Response('Blocked by a rule', { status })));
  return optionsThrough(server, (request, send) => (isRefused(request) ? proxy.send(request) : send()));
}

it('a lease whose renewals are refused is lost with that reason', async () => {
  const { signal } = await connect(refusing(({ path }) => path.endsWith('/keepalive'))).lease('3s');
  await untilAborted(signal);
  expect(String(signal.reason)).toMatch(/cannot be renewed: .* status 403 .* Blocked by a rule/);
});

it.each([403, 404, 502])(
  "a semaphore's waiter that gets %d for the queue fails, and releases its ticket",
  async (status) => {
    const blind = connect(refusing(({ path }) => /^\/(watch|key\?)/.test(path), status));
    await expect(blind.semaphore('s', { limit: 1, ttl: '10s' }, () => 'ran')).rejects.toMatchObject({ status });
    expect(await store.count('s/')).toBe(0);
  },
);

it('so does one that keeps losing its ticket because all its reads are refused', async () => {
  const blind = connect(refusing(({ method }) => method === 'GET'));
  await expect(blind.semaphore('s', { limit: 1, ttl: '3s' }, () => 'ran')).rejects.toThrow('Blocked by a rule');
});

it('a call with oncePer whose record is refused fails, and releases its lock', async () => {
  @Injectable()
  class Reports {
    @WithLock('l', { oncePer: '1h', ttl: '10s' })
    send(): Promise<void> {
      return Promise.resolve();
    }
  }
  const reports = await startReplica(
    Reports,
    refusing(({ path }) => path.startsWith('/txn')),
  );
  await expect(reports.send()).rejects.toMatchObject(refusal);
  await until(async () => (await store.holder('l')) === null);
  expect(await store.count('l')).toBe(0);
});

it('a registration without onError warns once if it cannot list its instance again', async () => {
  const warnings = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const registration = await store.register('web', 'text', { id: 'a' });
  await store.putSchema({ prefix: 'web/' }, { type: 'number' });
  await store.delete('web/a');
  await until(() => warnings.mock.calls.length > 0);
  await pause(25_000);
  expect(warnings.mock.calls).toEqual([
    [expect.stringMatching(/^The instance "web\/a" may not be listed: /), 'RaftdbWarning'],
  ]);
  expect(registration.status).toMatchObject({ state: 'retrying', error: { code: 'SCHEMA_VIOLATION' } });
});

it('publishing a schema that is refused fails after one request', async () => {
  const isRefused = jest.fn(({ path }: HttpRequest) => path.startsWith('/schema'));
  await expect(connect(refusing(isRefused)).putSchema({ key: 'k' }, {})).rejects.toMatchObject(refusal);
  expect(isRefused).toHaveBeenCalledTimes(1);
});
