import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { makeDocument } from '../../../../src/http/openapi/openapi.js';
import { requestOf } from '../../../support/http/api-operations.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { exchange } from '../../../support/http/raw-http.js';
import { listenOnLoopback } from '../../../support/ports.js';

let http: HttpHarness;
let port: number;

beforeAll(async () => {
  http = await startHttp();
  port = await listenOnLoopback(http.app);
});

afterAll(() => http.close());

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

async function refusal(method: 'PUT' | 'POST', payload: string | Buffer): Promise<string> {
  const url = method === 'PUT' ? '/key/typed' : '/key';
  const answer = await http.app.inject({ method, url, payload });
  expect(answer.statusCode).toBeGreaterThanOrEqual(400);
  return answer.json<{ detail: string }>().detail;
}

describe('a body that is not JSON is refused with its cause', () => {
  test.each<[string, string | Buffer, RegExp]>([
    ['nothing', '', /no body/],
    ['a line end alone', '\r\n', /no body/],
    ['a text without quotes', 'hello', /quotes of its own.*-d '"hello"'/],
    ['a name without quotes, as cmd.exe leaves it', '{foo: 1}', /line 1, character 2.*quotes/],
    ['single quotes', "{'foo': 1}", /double quote/],
    ['typographic quotes', '{\u201cfoo\u201d: 1}', /character 2.*typographic/],
    ['half of an emoji', '{"foo": "\\ud83d"}', /character 16.*\\ud83d is an unpaired surrogate/],
    ['a comma too many', '{"foo": 1,\n}', /line 2, character 1.*comma/],
    ['a comment', '{"foo": 1 // one\n}', /comment/],
    ['words of Python', '{"foo": None}', /unknown literal/],
    ['true of Python', '{"foo": True}', /lower case/],
    ['a bracket that is missing', '{"foo": [1, 2}', /closes too early/],
    ['an end that is missing', '{"foo": [1, 2', /ends too early/],
    ['a form of curl', '%7B%22foo%22%3A1%7D', /percent-encoded/],
    ['UTF-16', Buffer.from('\ufeff{"foo": 1}', 'utf16le'), /UTF-16.*UTF-8/],
    ['UTF-16 without a mark', Buffer.from('{"foo": 1}', 'utf16le'), /UTF-16/],
    ['Windows-1252', latin1('{"foo": "caf\xe9"}'), /1252.*UTF-8/],
  ])('%s', async (_what, payload, cause) => {
    expect(await refusal('POST', payload)).toMatch(cause);
  });

  test('a byte-order mark is no part of it, nor of its value', async () => {
    const put = await http.app.inject({ method: 'PUT', url: '/key/marked', payload: '\ufeff"x"\r\n' });
    const posted = await http.app.inject({ method: 'POST', url: '/key', payload: '\ufeff{"a": 1}\r\n' });
    expect([put.statusCode, posted.statusCode]).toEqual([200, 200]);
    expect((await http.app.inject('/key/marked?raw')).body).toBe('x');
  });
});

test.each([
  ['a value that is no JSON', '{"app/a": 1, "app/b": nope}', 'app/b'],
  ['a value that is too large', `{"app/a": 1, "app/b": "${'x'.repeat(1_100_000)}"}`, 'app/b'],
  ['a key that cannot be used', `{"app/a": 1, "${'k'.repeat(2000)}": 1}`, 'k'.repeat(64)],
  ['a key twice', '{"app/a": 1, "app/b": 1, "app/a": 2}', 'app/a'],
])('a refusal of many keys names the one with %s', async (_what, payload, key) => {
  expect(await refusal('POST', payload)).toMatch(new RegExp(`^Key '${key}`));
});

describe('an address as it is typed', () => {
  test.each([
    [
      'letters that are not ASCII',
      Buffer.from('GET /key?prefix=caf\u00e9 HTTP/1.1\r\nHost: a\r\n\r\n'),
      /[Pp]ercent-encode/,
    ],
    ['a space', Buffer.from('GET /key/a b HTTP/1.1\r\nHost: a\r\n\r\n'), /[Pp]ercent-encode/],
    ['https', latin1('\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03'), /http:\/\//],
    ['HTTP/2', latin1('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), /HTTP\/2/],
  ])('with %s is refused with what to type', async (_what, bytes, remedy) => {
    const answer = await exchange(port, bytes);
    expect([answer.status, (JSON.parse(answer.body) as { detail: string }).detail]).toEqual([
      400,
      expect.stringMatching(remedy),
    ]);
  });

  test('that names the node alone leads to the page with everything on it', async () => {
    const answer = await fetch(`http://127.0.0.1:${port}/`, { headers: { accept: 'text/html' } });
    expect([answer.status, answer.url]).toEqual([200, `http://127.0.0.1:${port}/docs`]);
    expect(await answer.text()).toContain('<title>raftdb</title>');
  });
});

describe('an answer that a person reads', () => {
  const value = '{"n": 12345678901234567890, "text": "a, {b}: \\"c\\"", "none": [], "list": [1.50, {}]}';
  const lines =
    '{\n  "shown": {\n    "n": 12345678901234567890,\n    "text": "a, {b}: \\"c\\"",\n    "none": [],\n    "list": [\n      1.50,\n      {}\n    ]\n  }\n}\n';

  beforeAll(async () => {
    await http.app.inject({ method: 'PUT', url: '/key/shown', payload: value });
  });

  test.each<[string, Record<string, string>]>([
    ['/key/shown?pretty', {}],
    ['/key/shown?level=stale&pretty=true', {}],
    ['/key/shown', { accept: 'text/html,application/xhtml+xml,*/*;q=0.8' }],
  ])('comes in lines, and its numbers keep their digits: %s %j', async (url, headers) => {
    const answer = await http.app.inject({ url, headers });
    expect([answer.body, answer.headers['content-length']]).toEqual([lines, String(lines.length)]);
  });

  test.each(['/key/shown', '/key/shown?pretty=false'])('%s stays on one line, with an end', async (url) => {
    expect((await http.app.inject(url)).body).toBe(`{"shown":${value}}\n`);
  });

  test.each(['/cluster', '/status', '/key/none', '/readyz'])('%s?pretty', async (url) => {
    const { body } = await http.app.inject(`${url}?pretty`);
    expect(body).toBe(`${JSON.stringify(JSON.parse(body), null, 2)}\n`);
    expect((await http.app.inject(`${url}?pretty=perhaps`)).statusCode).toBe(400);
  });

  test('is the value alone where that is asked for', async () => {
    await http.app.inject({ method: 'PUT', url: '/key/words', payload: '"x"' });
    expect((await http.app.inject('/key/words?raw&pretty')).body).toBe('x');
  });
});

describe('caches between', () => {
  test('keep no answer without asking first', async () => {
    await http.app.inject({ method: 'PUT', url: '/key/cached', payload: '1' });
    const reads = Object.entries(makeDocument(http.app).paths).filter(([, methods]) => 'get' in methods);
    const urlOf = (path: string) => requestOf('GET', path).url.replace('/other', '/cached');
    const responses = await Promise.all(
      reads.map(async ([path]) => [path, await http.app.inject(urlOf(path))] as const),
    );
    for (const [path, { headers }] of responses) {
      expect([path, headers['cache-control']]).toEqual([path, path === '/key/{path}' ? 'no-cache' : 'no-store']);
    }
    const others = ['/key/none', '/nowhere', '/', '/docs/openapi.json', '/key/%zz'];
    for (const url of others) {
      expect([url, (await http.app.inject(url)).headers['cache-control']]).toEqual([url, 'no-store']);
    }
  });

  test('learn by the entity tag that a key is the same', async () => {
    const { etag } = (await http.app.inject('/key/cached')).headers;
    const again = await http.app.inject({ url: '/key/cached', headers: { 'if-none-match': `W/${String(etag)}` } });
    expect([again.statusCode, again.headers['cache-control']]).toEqual([304, 'no-cache']);
  });
});

test.each(['keep-alive', 'close'])(
  'a body far above the limit gets its 413, with Connection: %s',
  async (connection) => {
    const body = Buffer.alloc(8 * 1024 * 1024, 0x20);
    const status = await new Promise((resolve, reject) => {
      const headers = { connection, 'content-length': body.length };
      const put = request(
        { port, host: '127.0.0.1', method: 'PUT', path: '/key/large', agent: false, headers },
        (answer) => {
          answer.resume().on('end', () => {
            resolve(answer.statusCode);
          });
        },
      );
      put.on('error', reject).end(body);
    });
    expect(status).toBe(413);
  },
);

test('what arrives behind the refusal of a late body is no write', async () => {
  const slow = await startHttp({ httpRequestTimeoutMs: 100 });
  const slowPort = await listenOnLoopback(slow.app);
  const socket = connect(slowPort, '127.0.0.1');
  socket.write('PUT /key/late HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n"');
  const [answer] = (await once(socket, 'data')) as [Buffer];
  expect(String(answer)).toMatch(/^HTTP\/1\.1 408 /);
  const closed = once(socket, 'close');
  socket.write('x"');
  await closed;
  expect(slow.store.revision()).toBe(0);
  await slow.close();
});
