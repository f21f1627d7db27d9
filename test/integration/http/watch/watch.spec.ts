import { setImmediate } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { encodeText } from '../../../../src/shared/lib/bytes.js';
import { WatchHub } from '../../../../src/services/watch/hub/hub.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import { until } from '../../../support/eventually.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';
import { EventReader } from '../../../support/watch/events.js';
import type { WatchedEvent } from '../../../support/watch/events.js';

let http: HttpHarness;
let origin: string;

beforeAll(async () => {
  http = await startHttp();
  await listenOnLoopback(http.app);
  origin = await http.app.getUrl();
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => http.close());

beforeEach(async () => {
  await watched(0);
  await apply({ kind: 'deletePrefix', prefix: '' });
});

async function apply(command: Command): Promise<void> {
  await http.raft.propose(encodeCommand({ idempotency: null, command }), { timeoutMs: 1000 });
}

async function put(key: string, value: string): Promise<number> {
  const answer = await http.app.inject({ method: 'PUT', url: `/key/${key}`, payload: value });
  return answer.json<{ revision: number }>().revision;
}

/** An open stream of events. */
class Follower {
  private readonly events = new EventReader();
  private readonly known: WatchedEvent[] = [];
  private readonly abort = new AbortController();
  private reader: ReadableStreamDefaultReader<Uint8Array> | null = null;
  private readonly decoder = new TextDecoder();
  headers = new Headers();

  async open(query: string, headers: Record<string, string> = {}): Promise<this> {
    const response = await fetch(`${origin}/watch${query}`, { headers, signal: this.abort.signal });
    expect(response.status).toBe(200);
    this.headers = response.headers;
    this.reader = response.body?.getReader() ?? null;
    return this;
  }

  /** The next event; undefined at the end of the stream. */
  async next(): Promise<WatchedEvent | undefined> {
    while (this.known.length === 0) {
      const { value, done } = (await this.reader?.read()) ?? { done: true };
      if (done) {
        return undefined;
      }
      this.known.push(...this.events.add(this.decoder.decode(value, { stream: true })));
    }
    return this.known.shift();
  }

  close(): void {
    this.abort.abort();
  }
}

const follow = (query: string, headers?: Record<string, string>): Promise<Follower> =>
  new Follower().open(query, headers);

async function get(query: string, headers: Record<string, string> = {}): Promise<{ status: number; body: unknown }> {
  const response = await fetch(`${origin}/watch${query}`, { headers });
  return { status: response.status, body: await response.json() };
}

describe('a stream of events', () => {
  test('begins with its place, and has each change of the keys that were asked for', async () => {
    const revision = await put('a/1', '1');
    const follower = await follow('?prefix=a/&key=b&previous=true');
    expect(await follower.next()).toEqual({ event: 'progress', id: revision, revision });
    await put('other', '1');
    await put('a/1', '[1, 2]');
    expect(await follower.next()).toEqual({
      event: 'change',
      id: revision + 2,
      revision: revision + 2,
      changes: [
        {
          type: 'put',
          key: 'a/1',
          value: [1, 2],
          createRevision: revision,
          modRevision: revision + 2,
          version: 2,
          previous: 1,
        },
      ],
    });
    await apply({ kind: 'delete', key: 'a/1', condition: null });
    expect(await follower.next()).toMatchObject({
      changes: [{ type: 'delete', key: 'a/1', reason: 'deleted', previous: [1, 2] }],
    });
    follower.close();
  });

  test('can be read through proxies', async () => {
    const follower = await follow('', { 'accept-encoding': 'gzip' });
    expect(Object.fromEntries(follower.headers)).toMatchObject({
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
    });
    expect(follower.headers.get('content-encoding')).toBeNull();
    follower.close();
  });

  test('sends the present keys first, and then where they are from', async () => {
    await put('a/1', '1');
    const revision = await put('a/2', '2');
    const follower = await follow('?prefix=a/&initial=true&keysOnly=true');
    expect(await follower.next()).toMatchObject({
      id: null,
      event: 'change',
      more: true,
      changes: [{ key: 'a/1' }, { key: 'a/2', version: 1 }],
    });
    expect(await follower.next()).toEqual({ event: 'synced', id: revision, revision });
    follower.close();
  });

  test('sends the keys of an earlier revision first, and then the changes since', async () => {
    const revision = await put('a', '1');
    await put('a', '2');
    const follower = await follow(`?key=a&initial=true&revision=${revision}`);
    expect(await follower.next()).toMatchObject({ revision, more: true, changes: [{ value: 1 }] });
    expect(await follower.next()).toEqual({ event: 'synced', id: revision, revision });
    expect(await follower.next()).toMatchObject({ revision: revision + 1, changes: [{ value: 2 }] });
    follower.close();
    for (const query of [`revision=${revision}`, `initial=true&revision=${revision + 2}`]) {
      expect((await fetch(`${origin}/watch?${query}`)).status).toBe(400);
    }
  });

  test('goes on after the last event that a browser names, whatever the address says', async () => {
    const revision = await put('a', '1');
    await put('a', '2');
    await put('a', '3');
    const follower = await follow(`?initial=true&since=0`, { 'last-event-id': String(revision) });
    expect(await follower.next()).toMatchObject({ event: 'progress', id: revision });
    expect(await follower.next()).toMatchObject({ revision: revision + 1, changes: [{ value: 2 }] });
    expect(await follower.next()).toMatchObject({ revision: revision + 2, changes: [{ value: 3 }] });
    follower.close();
  });

  test('can be JSON, one object a line', async () => {
    const revision = await put('a', '1');
    const response = await fetch(`${origin}/watch?since=${revision - 1}`, {
      headers: { accept: 'application/x-ndjson' },
    });
    expect(response.headers.get('content-type')).toBe('application/x-ndjson');
    const reader = response.body?.getReader();
    let text = '';
    while (text.split('\n').length < 3) {
      text += Buffer.from((await reader?.read())?.value ?? '').toString();
    }
    expect(
      text
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line) as unknown),
    ).toEqual([
      { event: 'progress', revision: revision - 1 },
      {
        event: 'change',
        revision,
        changes: [{ type: 'put', key: 'a', value: 1, createRevision: revision, modRevision: revision, version: 1 }],
      },
    ]);
    await reader?.cancel();
  });
});

describe('one answer', () => {
  test('comes with the first change', async () => {
    const revision = await put('a', '1');
    const waiting = get(`?key=a&wait=20s`);
    await watched(1);
    await put('b', '1');
    await put('a', '2');
    expect(await waiting).toEqual({
      status: 200,
      body: {
        revision: revision + 2,
        events: [expect.objectContaining({ event: 'change', revision: revision + 2 })],
      },
    });
    await watched(0);
  });

  test('is empty when the time is over, with the place that was reached', async () => {
    const revision = await put('b', '1');
    // The wait ends by hand, once the reader has caught up. A real timer could fire before that.
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const add = jest.spyOn(WatchHub.prototype, 'add');
    const waiting = get(`?key=a&since=${revision - 1}&wait=123s`);
    await watched(1);
    const [hub, reader] = [add.mock.contexts[0] as WatchHub, add.mock.results[0]?.value as ReturnType<WatchHub['add']>];
    await until(() => hub.reachedBy(reader) !== null, 'the reader has caught up');
    const [endWait] = timers.mock.calls.find(([, ms]) => ms === 123_000) ?? [];
    expect(endWait).toBeDefined();
    endWait?.();
    expect(await waiting).toEqual({ status: 200, body: { revision, events: [] } });
  });

  test('has everything, however much it is', async () => {
    const value = JSON.stringify('v'.repeat(1000));
    const entries = Array.from({ length: 3000 }, (_, n) => ({ key: `a${n}`, value: Buffer.from(value) }));
    await apply({ kind: 'put', entries, condition: null });
    const revision = http.store.revision();
    for (const query of [`?since=${revision - 1}`, '?initial=true']) {
      const { body } = await get(`${query}&prefix=a&wait=5s`);
      const { events, ...rest } = body as { events: WatchedEvent[] };
      expect(rest).toEqual({ revision });
      expect(events.length).toBeGreaterThan(2);
      expect(events.flatMap(({ changes = [] }) => changes)).toHaveLength(3000);
    }
    await watched(0);
  });
});

describe('a place that cannot be served', () => {
  const forPage = { accept: 'text/event-stream' };

  test('is gone if the history begins later', async () => {
    await apply({ kind: 'history', bytesMax: 0, sinceRevision: 0, epochMs: 0 });
    const revision = await put('a', '1');
    expect(await get(`?since=1`)).toMatchObject({
      status: 410,
      body: { code: 'REVISION_GONE', revision, oldest: revision },
    });
    const follower = await follow('?since=1', forPage);
    expect(await follower.next()).toEqual({ event: 'gone', id: revision, revision, oldest: revision });
    await apply({ kind: 'history', bytesMax: 2 ** 26, sinceRevision: 0, epochMs: 0 });
    await put('a', '2');
    expect(await follower.next()).toMatchObject({ event: 'change', revision: revision + 1 });
    follower.close();
  });

  test('is refused if the store has no such revision', async () => {
    const revision = http.store.revision();
    expect(await get(`?since=${revision + 1}`)).toMatchObject({
      status: 400,
      body: { code: 'INVALID_PARAMETER', detail: expect.stringContaining(`is only at revision ${revision}.`) },
    });
    const follower = await follow(`?since=${revision + 1}`, forPage);
    expect(await follower.next()).toMatchObject({ event: 'gone', id: revision });
    follower.close();
  });

  test('without a leader is a refusal to programs and an event to pages, which would give up for good', async () => {
    const { leaderId } = http.raft;
    http.raft.leaderId = null;
    expect(await get('')).toMatchObject({ status: 503, body: { code: 'NO_LEADER' } });
    const follower = await follow('', forPage);
    expect(await follower.next()).toMatchObject({ event: 'end', reason: 'NO_LEADER' });
    expect(await follower.next()).toBeUndefined();
    http.raft.leaderId = leaderId;
  });
});

describe('the holder of a lock', () => {
  const acquire = (lease: number): Promise<void> => {
    const value = encodeText(`[\n${lease}]`);
    const place = { name: 'jobs/a', lease, ttlMs: 5000, value, waits: true, asker: 0 };
    return apply({ kind: 'lock', step: 'acquire', ...place });
  };
  const holderOf = () => http.store.read().locks.holder('jobs/a');

  test('is told at once, and then with each change', async () => {
    const follower = await follow('?lock=jobs/a');
    expect(await follower.next()).toMatchObject({ event: 'holder', holder: null });
    await acquire(1);
    const first = { event: 'holder', holder: { name: 'jobs/a', fence: holderOf()?.fence, value: [1] } };
    expect(await follower.next()).toEqual({ ...first, id: http.store.revision(), revision: http.store.revision() });
    await put('jobs/a/other', '1');
    await acquire(2);
    await apply({ kind: 'lock', step: 'release', name: 'jobs/a', fence: holderOf()?.fence ?? 0 });
    expect(await follower.next()).toMatchObject({ holder: { value: [2] } });
    const late = await follow('?lock=jobs/a&since=1');
    expect(await late.next()).toMatchObject({ holder: { value: [2] } });
    await apply({ kind: 'lock', step: 'release', name: 'jobs/a', fence: holderOf()?.fence ?? 0 });
    expect([await follower.next(), await late.next()]).toMatchObject([{ holder: null }, { holder: null }]);
    follower.close();
    late.close();
  });

  test('can be asked for in one answer, which waits for the next one after a revision', async () => {
    const { body } = (await get('?lock=jobs/a&wait=10s')) as { body: { revision: number } };
    expect(body).toMatchObject({ events: [{ event: 'holder', holder: null }] });
    const next = get(`?lock=jobs/a&wait=10s&since=${body.revision}`);
    await watched(1);
    await acquire(3);
    expect((await next).body).toMatchObject({ events: [{ event: 'holder', holder: { value: [3] } }] });
  });
});

test.each([
  ['?lock=a&lock=b', 'INVALID_PARAMETER'],
  ['?lock=a&prefix=b', 'INVALID_PARAMETER'],
  ['?lock=', 'INVALID_KEY'],
  ['?since=-1', 'INVALID_PARAMETER'],
  ['?since=x', 'INVALID_PARAMETER'],
  ['?wait=0s', 'INVALID_PARAMETER'],
  ['?wait=5', 'INVALID_PARAMETER'],
  ['?previous=true&keysOnly=true', 'INVALID_PARAMETER'],
  ['?key=', 'INVALID_KEY'],
])('%s is refused with a reason', async (query, code) => {
  expect(await get(query)).toMatchObject({ status: 400, body: { code } });
});

test('more than 1000 keys and prefixes are refused', async () => {
  expect(await get(`?${'key=a&'.repeat(1001)}`)).toMatchObject({ status: 400, body: { code: 'INVALID_PARAMETER' } });
});

test('a Last-Event-ID that is none is refused', async () => {
  expect(await get('', { 'last-event-id': 'abc' })).toMatchObject({ status: 400, body: { code: 'INVALID_PARAMETER' } });
});

/** Resolves once so many readers follow changes. */
async function watched(count: number): Promise<void> {
  for (let found = NaN; found !== count;) {
    await setImmediate();
    const { body } = await http.app.inject('/metrics');
    found = Number(/^raftdb_watches (\d+)$/m.exec(body)?.[1]);
  }
}
