import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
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
    .on('error', () => undefined)
    .on('close', () => lines.push({ event: 'closed', revision: 0 }));
  return lines;
}

/** The text of a watch with the initial keys, up to a word. */
async function streamUntil(word: string, accept: string): Promise<string> {
  const response = await responseTo(proxied.begin('GET /watch?initial=true', { headers: { accept } }));
  let received = '';
  for await (const chunk of response.setEncoding('utf8')) {
    received += chunk as string;
    if (received.includes(word)) {
      break;
    }
  }
  return received.slice(0, received.indexOf(word));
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

test('initial keys of any size continue as of their revision, although they change during the outage', async () => {
  proxied = await ProxiedNode.start();
  const keys = await writeLarge(50);
  const lost = proxied.link.lose('"k48"', () => (proxied.link.isDown = true));
  const lines = await watch('initial=true');
  await lost;
  await during(() => proxied.direct('DELETE /key/k00'));
  await until(() => keysIn(lines).length > keys.length);
  expect(keysIn(lines)).toEqual([...keys, 'k00']);
  expect(named(lines, 'synced')).toEqual([{ event: 'synced', revision: keys.length }]);
});

test.each(['application/x-ndjson', 'text/event-stream'])(
  'as %s, a stream that breaks within its events has the bytes of one that does not',
  async (accept) => {
    proxied = await ProxiedNode.start();
    for (const key of ['a', 'b', 'c']) {
      await proxied.direct(`PUT /key/${key}`, ['€'.repeat(100_000), `within ${key}`, '€'.repeat(100_000)]);
    }
    const whole = await streamUntil('synced', accept);
    const breaks = ['within a', 'within c'];
    proxied.link.breaksAt = (chunk) => chunk.includes(breaks[0] ?? '\0') && breaks.shift() !== undefined;
    expect(await streamUntil('synced', accept)).toBe(whole);
    expect([breaks, whole.split('€').length]).toEqual([[], 600_001]);
  },
);

test('unchanged initial keys continue at a node that refuses their revision', async () => {
  proxied = await ProxiedNode.start();
  const keys = await writeLarge(4);
  proxied.link.edit = (chunk) => chunk.replace('&revision=', '&unknown_=');
  void proxied.link.lose('"k03"');
  const lines = await watch('initial=true');
  await until(() => lines.some(({ event }) => event === 'synced' || event === 'closed'));
  expect([keysIn(lines), proxied.link.sent.includes('&revision=4')]).toEqual([keys, true]);
});

test('a stream ends if the next node does not repeat the initial keys', async () => {
  proxied = await ProxiedNode.start();
  await writeLarge(3);
  await proxied.direct('PUT /key/last', 1);
  // Turns the revision into another parameter.
  proxied.link.edit = (chunk) => chunk.replace('&revision=4', '&key=last&&');
  const lost = proxied.link.lose('"last"', () => (proxied.link.isDown = true));
  const response = await responseTo(proxied.begin('GET /watch?initial=true&prefix=k&key=last'));
  const received = text(response).catch(() => 'cut off');
  await lost;
  await during(() => proxied.direct('DELETE /key/k00'));
  expect(await received).toMatch(/^cut off$|\n\nevent: end\ndata: .*RESULT_TOO_LARGE"}\n\n$/);
});

test('a caller gets the start of a large state before the node has sent its end', async () => {
  proxied = await ProxiedNode.start();
  await writeLarge(6);
  proxied.link.breaksAt = (chunk) => chunk.includes('"k05"');
  const lines = await watch('initial=true');
  await until(() => keysIn(lines).includes('k00'));
  expect(named(lines, 'synced')).toEqual([]);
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
