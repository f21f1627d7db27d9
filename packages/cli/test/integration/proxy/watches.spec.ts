import { createInterface } from 'node:readline';
import { afterEach, expect, test } from '@jest/globals';
import { at } from '../../../../../src/shared/lib/assert.js';
import { until } from '../../../../../test/support/eventually.js';
import { bearer, TokenNode } from '../../../../../test/support/http/token-node.js';
import { listenOnLoopback } from '../../../../../test/support/ports.js';
import { ProxiedNode, responseTo } from '../../support/proxied-node.js';

interface Line {
  readonly event: string;
  readonly revision: number;
  readonly changes?: readonly { readonly key: string }[];
}

let proxied: ProxiedNode;

afterEach(() => proxied.stop());

/** Opens a watch. Its lines arrive in the array, with heartbeats as events, and `closed` at the end. */
async function watch(query: string): Promise<Line[]> {
  const headers = { accept: 'application/x-ndjson; heartbeat=true' };
  const input = await responseTo(proxied.begin(`GET /watch?${query}`, { headers }));
  const lines: Line[] = [];
  createInterface({ input })
    .on('line', (line) => lines.push(JSON.parse(line || '{"event": "heartbeat"}') as Line))
    .on('close', () => lines.push({ event: 'closed', revision: 0 }));
  return lines;
}

const keysIn = (lines: readonly Line[]) => lines.flatMap(({ changes = [] }) => changes.map(({ key }) => key));
const named = (lines: readonly Line[], name: string) => lines.filter(({ event }) => event === name);

async function during(outage: () => Promise<unknown>): Promise<void> {
  proxied.link.isDown = true;
  proxied.link.cut();
  await outage();
  proxied.link.isDown = false;
}

/** Writes keys of 400 KB, and returns their names. */
async function writeLarge(count: number, perRevision = 1): Promise<string[]> {
  const keys = Array.from({ length: count }, (_, number) => `k${String(number).padStart(2, '0')}`);
  for (let from = 0; from < count; from += perRevision) {
    await proxied.direct(
      'POST /key',
      Object.fromEntries(keys.slice(from, from + perRevision).map((key) => [key, 'x'.repeat(400_000)])),
    );
  }
  return keys;
}

test('a stream continues through an outage with heartbeats, and without a gap or a repeat', async () => {
  proxied = await ProxiedNode.start();
  const lines = await watch('');
  await proxied.direct('PUT /key/a', 1);
  await until(() => keysIn(lines).length === 1);
  await during(async () => {
    await proxied.direct('PUT /key/b', 1);
    const heartbeats = named(lines, 'heartbeat').length;
    await until(() => named(lines, 'heartbeat').length > heartbeats);
  });
  await proxied.direct('PUT /key/c', 1);
  await until(() => keysIn(lines).includes('c'));
  expect(keysIn(lines)).toEqual(['a', 'b', 'c']);
});

test('a revision of several events is not repeated if the connection breaks within it', async () => {
  proxied = await ProxiedNode.start();
  const lines = await watch('');
  const lost = proxied.link.lose('"k03"');
  const keys = await writeLarge(4, 4);
  await lost;
  await until(() => keysIn(lines).includes('k03'));
  expect(keysIn(lines)).toEqual(keys);
});

test('neither are the initial keys', async () => {
  proxied = await ProxiedNode.start();
  const keys = await writeLarge(6);
  const lost = proxied.link.lose('"k05"');
  const lines = await watch('initial=true');
  await lost;
  await until(() => named(lines, 'synced').length > 0);
  expect(keysIn(lines)).toEqual(keys);
});

test('a stream ends if it breaks within more than the proxy holds back', async () => {
  proxied = await ProxiedNode.start();
  await writeLarge(50);
  void proxied.link.lose('"k49"');
  const lines = await watch('initial=true');
  await until(() => named(lines, 'closed').length > 0);
  expect(lines.at(-2)).toEqual({ event: 'end', revision: 0, reason: 'RESULT_TOO_LARGE' });
  expect(new Set(keysIn(lines)).size).toBe(keysIn(lines).length);
});

test('lost history is the event gone, after which the stream continues', async () => {
  proxied = await ProxiedNode.start();
  const lines = await watch('');
  await during(async () => {
    const headers = bearer(proxied.node.root);
    const { rawPayload: payload } = await proxied.node.send('GET', '/backup', headers);
    await proxied.node.http.app.inject({ method: 'POST', url: '/restore', headers, payload });
  });
  await until(() => named(lines, 'gone').length > 0);
  const { revision } = await proxied.direct<{ revision: number }>('PUT /key/a', 1);
  await until(() => keysIn(lines).includes('a'));
  expect(named(lines, 'gone')).toEqual([{ event: 'gone', revision: revision - 1, oldest: revision - 1 }]);
});

test.each([0, 3])('so is a rebuilt cluster that has %i writes', async (writes) => {
  proxied = await ProxiedNode.start();
  await proxied.direct('PUT /key/a', 1);
  const lines = await watch('');
  const rebuilt = await TokenNode.start();
  Object.assign(rebuilt.http.raft, { clusterId: 'rebuilt' });
  const put = (key: string) => rebuilt.send('PUT', `/key/${key}`, bearer(rebuilt.root), 1);
  await Promise.all(Array.from({ length: writes }, () => put('earlier')));
  await during(async () => (proxied.link.nodePort = await listenOnLoopback(rebuilt.http.app)));
  await until(() => named(lines, 'gone').length > 0);
  await put('later');
  await until(() => keysIn(lines).length > 0);
  proxied.link.cut();
  await rebuilt.http.close();
  expect([keysIn(lines), named(lines, 'gone')]).toMatchObject([['later'], [{ revision: writes }]]);
});

test('a watch of a lock repeats no holder', async () => {
  proxied = await ProxiedNode.start();
  const { fence } = await proxied.direct<{ fence: number }>('POST /lock/l', { ttl: '1h' });
  const lines = await watch('lock=l');
  await during(() => proxied.direct('PUT /key/a', 1));
  let received = '';
  proxied.link.breaksAt = (chunk) => {
    received += chunk;
    return false;
  };
  await until(() => received.includes('event: holder'));
  await proxied.direct(`DELETE /lock/l?fence=${fence}`);
  await until(() => JSON.stringify(lines).includes('"holder":null'));
  expect(named(lines, 'holder')).toMatchObject([{ holder: { fence } }, { holder: null }]);
});

test('a stream outlasts the replacement of its token, and ends when that lacks the permission', async () => {
  const tokens: string[] = [];
  proxied = await ProxiedNode.start({ client: { token: () => tokens.at(-1) ?? '' } });
  tokens.push(await proxied.node.createToken());
  const lines = await watch('');
  tokens.push(await proxied.node.createToken());
  await proxied.node.end(at(tokens, 0), 'revoked');
  const { revision } = await proxied.direct('PUT /key/a', 1);
  await until(() => keysIn(lines).includes('a'));
  await proxied.node.end(at(tokens, 1), 'narrowed');
  await until(() => named(lines, 'closed').length > 0);
  expect(named(lines, 'end')).toEqual([{ event: 'end', revision, reason: 'FORBIDDEN' }]);
});

test('a stop ends a stream with its cursor', async () => {
  proxied = await ProxiedNode.start();
  const { revision } = await proxied.direct('PUT /key/a', 1);
  const lines = await watch('');
  await proxied.proxy.server.stop();
  await until(() => named(lines, 'closed').length > 0);
  expect(lines.at(-2)).toEqual({ event: 'end', revision, reason: 'SHUTTING_DOWN' });
});

test('a long poll without a cursor gets a change that happens during an outage', async () => {
  proxied = await ProxiedNode.start();
  const poll = proxied.call('GET /watch?wait=1m');
  await until(() => /wait=\d{4,}ms/.test(proxied.link.sent));
  await during(() => proxied.direct('PUT /key/a', 1));
  expect(keysIn((JSON.parse((await poll).text) as { events: Line[] }).events)).toEqual(['a']);
});

test('a long poll outlasts an outage that is longer than its timeout', async () => {
  proxied = await ProxiedNode.start({ client: { timeoutMs: 500 } });
  await until(async () => (await proxied.call('GET /key')).status === 200);
  const { revision } = await proxied.direct<{ revision: number }>('PUT /key/a', 1);
  const poll = proxied.call(`GET /watch?wait=1m&since=${revision}`);
  await until(() => proxied.link.sent.includes('wait='));
  await during(async () => {
    expect(await proxied.call('GET /key/a?timeout=1ms')).toMatchObject({ status: 503 });
    await proxied.direct('PUT /key/b', 1);
  });
  expect(keysIn((JSON.parse((await poll).text) as { events: Line[] }).events)).toEqual(['b']);
});

test('an EventSource that connects during an outage gets the event end with its cursor', async () => {
  proxied = await ProxiedNode.start({ client: { timeoutMs: 100 } });
  proxied.link.isDown = true;
  expect(await proxied.call('GET /watch?since=7', { headers: { accept: 'text/event-stream' } })).toMatchObject({
    status: 200,
    text: 'event: end\ndata: {"revision":7,"reason":"NO_LEADER"}\n\n',
  });
});
