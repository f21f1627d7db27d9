import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { Discovery } from '../../src/index.js';
import { problem, scriptedClient, useVirtualTime } from '../support/scripted-client.js';

let web: Discovery;
let stream: ReadableStreamDefaultController<Uint8Array>;
let refusal: (() => Response) | null;
let revision: number;

const ids = () => web.instances.map(({ id }) => id).join('');
const put = (id: string) => ({ type: 'put', key: `web/${id}`, value: id, modRevision: revision + 1 });
const deletion = (id: string, reason = 'expired') => ({ type: 'delete', key: `web/${id}`, reason });

/** Sends a line of the watch, and lets a second pass. */
async function send(event: string, more = {}): Promise<void> {
  stream.enqueue(new TextEncoder().encode(`${JSON.stringify({ event, revision: (revision += 1), ...more })}\n`));
  await jest.advanceTimersByTimeAsync(1000);
}

function respond({ path }: { readonly path: string }): Response {
  if (!path.startsWith('/watch')) {
    return Response.json({});
  }
  return refusal?.() ?? new Response(new ReadableStream({ start: (controller) => void (stream = controller) }));
}

beforeEach(async () => {
  useVirtualTime();
  [refusal, revision] = [null, 0];
  const opening = scriptedClient(respond).client.discover('web');
  await jest.advanceTimersByTimeAsync(1);
  await send('change', { changes: [put('a'), put('b')], more: true });
  await send('synced');
  web = await opening;
});

afterEach(() => {
  jest.useRealTimers();
});

it('drops an expired instance at once while the store is reachable', async () => {
  await send('change', { changes: [deletion('a')] });
  expect(ids()).toBe('b');
});

it('drops an instance at once that has deregistered during an outage', async () => {
  await reconnect();
  await send('change', { changes: [deletion('a', 'revoked')] });
  expect(ids()).toBe('b');
});

it('outlasts a refusal', async () => {
  refusal = () => problem(403, 'FORBIDDEN');
  await reconnect();
  refusal = null;
  await jest.advanceTimersByTimeAsync(10_000);
  await send('change', { changes: [put('c')] });
  expect(ids()).toBe('abc');
});

async function reconnect(): Promise<void> {
  stream.close();
  await jest.advanceTimersByTimeAsync(1000);
}

describe.each([
  ['an outage', () => reconnect().then(() => send('change', { changes: [deletion('a'), deletion('b')] }))],
  ['a restore', () => send('gone').then(() => send('synced'))],
])('after %s', (_name, loseInstances) => {
  it('gives missing instances ten seconds to register again', async () => {
    const lists: string[] = [];
    web.onChange(() => lists.push(ids()));
    await loseInstances();
    expect(ids()).toBe('ab');
    await send('change', { changes: [put('a')] });
    await jest.advanceTimersByTimeAsync(8000);
    expect(lists).toEqual(['ab', 'a']);
  });

  it('keeps them through a second outage', async () => {
    await loseInstances();
    refusal = () => problem(503, 'NO_LEADER');
    await reconnect();
    await jest.advanceTimersByTimeAsync(62_000);
    refusal = null;
    await jest.advanceTimersByTimeAsync(2000);
    await send('progress');
    await jest.advanceTimersByTimeAsync(8000);
    expect(ids()).toBe('ab');
  });

  it('drops them in the end although a proxy keeps cutting the watch', async () => {
    await loseInstances();
    for (let round = 0; round < 15; round += 1) {
      await reconnect().then(() => send('progress'));
      await jest.advanceTimersByTimeAsync(5000);
    }
    expect(ids()).toBe('');
  });
});

describe("whenUnreachable: 'empty'", () => {
  const discover = () => scriptedClient(respond).client.discover('web', { whenUnreachable: 'empty', timeoutMs: 3000 });

  async function sendList(): Promise<void> {
    await send('change', { changes: [put('c')], more: true });
    await send('synced');
  }

  it('starts without instances in an outage, and gets them afterwards', async () => {
    refusal = () => problem(503, 'NO_LEADER');
    const opening = discover();
    await jest.advanceTimersByTimeAsync(3000);
    web = await opening;
    expect(web.pick()).toBeUndefined();
    await jest.advanceTimersByTimeAsync(60_000);
    expect(web.status).toMatchObject({ state: 'retrying', error: { code: 'NO_LEADER' } });
    refusal = null;
    await jest.advanceTimersByTimeAsync(2000);
    await sendList();
    expect([ids(), web.status.state]).toEqual(['c', 'active']);
  });

  it('waits for the list of a reachable store', async () => {
    const opening = discover().then(({ instances }) => instances);
    await jest.advanceTimersByTimeAsync(1);
    await sendList();
    expect(await opening).toEqual([{ id: 'c', value: 'c' }]);
  });

  it('still rejects if the store refuses', async () => {
    refusal = () => problem(403, 'FORBIDDEN');
    const opening = discover().catch((error: unknown) => error);
    await jest.advanceTimersByTimeAsync(1);
    expect(await opening).toMatchObject({ code: 'FORBIDDEN' });
  });
});
