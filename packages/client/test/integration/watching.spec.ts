import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import { RaftdbClient } from '../../src/index.js';
import type { WatchEvent } from '../../src/index.js';
import { optionsThrough } from '../support/in-memory-server.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { pause } from '../support/waiting.js';

useTestStore();

it('says from where a watch goes on that has missed changes, and leaves out none after that', async () => {
  const { revision: since } = await store.put('a', 1);
  const parts: Uint8Array[] = [];
  for await (const part of (await store.backup()).bytes) {
    parts.push(part);
  }
  // It begins a new history.
  const restored = await store.restore(() => ReadableStream.from(parts));
  const events: WatchEvent[] = [];
  for await (const event of store.watch({ since })) {
    events.push(event);
    if (event.type === 'change') {
      break;
    }
    // Whoever reads the keys anew now may do so before this.
    await store.put('a', 2);
  }
  expect(events).toMatchObject([
    { type: 'gone', revision: restored.revision },
    { type: 'change', changes: [{ key: 'a', value: 2 }] },
  ]);
});

it.each(['time', 'signal', 'client'])('waits no longer for a copy than its %s says', async (end) => {
  const asked = new AbortController();
  const options = optionsThrough(server, async ({ path, signal }, send) => {
    if (path.startsWith('/watch')) {
      asked.abort();
      await pause(60_000, signal ?? undefined);
    }
    return send();
  });
  const client = new RaftdbClient(options);
  const ending = new AbortController();
  const limits = { time: { timeoutMs: 2000 }, signal: { signal: ending.signal } }[end];
  const failure = client.cached('a', limits).catch((error: unknown) => error);
  if (end !== 'time') {
    await once(asked.signal, 'abort');
    ending.abort(new Error('enough'));
  }
  if (end === 'client') {
    await client.close();
  }
  const expected = { time: { code: 'UNREACHABLE' }, signal: { message: 'enough' }, client: { code: 'SHUTTING_DOWN' } };
  expect(await failure).toMatchObject(expected[end as keyof typeof expected]);
  await client.close();
});

it('tells the present keys also if the history ends while they arrive', async () => {
  await store.put('a', 1);
  let count = 0;
  const options = optionsThrough(server, async ({ path }, send) => {
    const answer = await send();
    count += path.startsWith('/watch') ? 1 : 0;
    if (count !== 1) {
      return answer;
    }
    // As a node sends it to a slow reader, or after a restore.
    const lines = (): AsyncIterable<string> => ReadableStream.from(['{"event":"gone","revision":9,"oldest":9}']);
    return { status: 200, header: () => null, text: () => answer.text(), lines, bytes: () => answer.bytes() };
  });
  const client = new RaftdbClient(options);
  for await (const event of client.watch({ initial: true })) {
    expect(event).toMatchObject({ type: 'present', items: [{ key: 'a', value: 1 }] });
    break;
  }
  await client.close();
});

it('includes a write between the call and the loop, also if the watch connects slowly', async () => {
  const client = new RaftdbClient(
    optionsThrough(server, async ({ path }, send) => {
      await pause(path.startsWith('/watch') ? 200 : 0);
      return send();
    }),
  );
  const events = client.watch({ keys: 'a', signal: AbortSignal.timeout(20_000) });
  await client.put('a', 1);
  expect((await events.next()).value).toMatchObject({ changes: [{ key: 'a', value: 1 }] });
  await client.close();
});

it('disconnects a watch that is ended before its loop', async () => {
  const signals: (AbortSignal | null)[] = [];
  const client = new RaftdbClient(
    optionsThrough(server, ({ signal }, send) => {
      signals.push(signal);
      return send();
    }),
  );
  await client.watch().return();
  expect(signals.map((signal) => signal?.aborted)).toEqual([true]);
  await client.close();
});

it.each([{ keys: [] }, { prefixes: [] }, { keys: [], prefixes: [] }])('refuses to watch %j', (options) => {
  expect(() => store.watch(options)).toThrow(/is empty/);
});

it.each<[string, (index: number) => string]>([
  ['numbered', (index) => `tenants/europe/${index}/settings`],
  ['astral', (index) => `emoji/${String.fromCodePoint(0x1f300 + index)}`],
])('watches exactly 1,000 %s keys', async (_name, keyOf) => {
  const keys = Array.from({ length: 1000 }, (_, index) => keyOf(index));
  const other = `${keyOf(555)}/other`;
  await store.putMany([...keys, other].map((key) => [key, 0] as const));
  const events = store.watch({ keys, initial: true });
  expect((await events.next()).value).toHaveProperty('items.length', 1000);
  await store.put(other, 1);
  await store.putMany({ [other]: 2, [keyOf(7)]: 2 });
  expect((await events.next()).value).toMatchObject({ changes: [{ key: keyOf(7) }] });
  await events.return();
});
