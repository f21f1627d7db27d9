import { expect, jest, test } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { HttpRequest } from '../../src/index.js';
import { scriptedClient, scriptedRuntime } from '../support/scripted-client.js';
import { withSend } from '../support/with-send.js';

const grant = (): Response => Response.json({ name: 'job', fence: 7, lease: '1', ttlMs: 3_600_000, waitedMs: 0 });

test('an uncontended lock takes two requests and one alarm', async () => {
  const runtime = scriptedRuntime();
  const setAlarm = jest.spyOn(runtime, 'setAlarm');
  const { client, sent } = scriptedClient(grant, { runtime });
  await client.lock('job', () => undefined);
  expect(sent.map(({ method, path }) => `${method} ${path}`)).toEqual(['POST /lock/job', 'DELETE /lock/job?fence=7']);
  expect(setAlarm).toHaveBeenCalledTimes(1);
});

test('a signal that is first read after the release has aborted, with the reason that it throws', async () => {
  const { signal } = await scriptedClient(grant).client.lock('job', (held) => held);
  expect([signal.aborted, signal.reason]).toMatchObject([true, { code: 'LOCK_LOST' }]);
  await expect(Promise.resolve().then(signal.throwIfAborted.bind(signal))).rejects.toBe(signal.reason);
});

test('a custom transport gets an AbortSignal with each request of a lock', async () => {
  const inner = new FetchTransport(() => Promise.resolve(grant()));
  const send = jest.fn((request: HttpRequest) => inner.send(request));
  const client = new RaftdbClient({ endpoints: '127.0.0.1', transport: withSend(inner, send) });
  await client.lock('job', (held) => held.put('key', 1));
  expect(send.mock.calls.map(([{ signal }]) => signal instanceof AbortSignal)).toEqual([true, true, true]);
});

test('the margin for clock drift also covers the wait, which the node has measured', async () => {
  let nowMs = 0;
  const lateGrant = (): Response => {
    nowMs = 20_000;
    return Response.json({ name: 'job', fence: 7, lease: '1', ttlMs: 6000, waitedMs: 20_800 });
  };
  const { client } = scriptedClient(lateGrant, { runtime: { ...scriptedRuntime(), nowMs: () => nowMs } });
  // At the rate of this node's clock, the lock expires in 5,769 ms.
  expect(await client.lock('job', (held) => held.remainingMs)).toBe(5460);
});
