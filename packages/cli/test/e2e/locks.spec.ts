import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

const status = { fence: 7, lease: '1', ttlMs: 9000, remainingMs: 9000, heldMs: 0, token: null, value: 'holder' };
const idle = { ...status, name: 'idle', waiters: 0 };
const busy = { ...status, name: 'a b?', waiters: 2 };
const queue = ['first\n\u001b[2J', { id: 2 }].map((value) => ({ token: null, value }));

/** Runs `raftctl locks` against a node that lists two locks, and has this response to the question for the waiters. */
async function locks(code: number, body: object, ...flags: string[]): Promise<Run> {
  const responses: Readonly<Record<string, readonly [number, object]>> = {
    '/lock?level=stale': [200, { locks: [busy, idle], next: null, revision: 9 }],
    '/lock/a%20b%3F?waiters=true&level=stale': [code, body],
  };
  const ended = new Deferred<Run>();
  await withServer(
    ({ url = '' }, response) => {
      const [statusCode, json] = responses[url] ?? [400, { code: 'BAD_REQUEST' }];
      response.writeHead(statusCode, { 'content-type': 'application/json' }).end(JSON.stringify(json));
    },
    async (url) => {
      ended.resolve(await endOf(startIn(tmpdir(), ['locks', '--level', 'stale', ...flags], { RAFTDB_ENDPOINTS: url })));
    },
  );
  return ended.promise;
}

it('shows each waiter on one line below the holder that it waits for', async () => {
  const later = { ...busy, fence: 8, value: 'next', queue };
  expect((await locks(200, later)).out.split('\n').map((line) => line.split(/ {3,}/))).toEqual([
    ['LOCK', 'FENCE', 'HELD', 'REMAINING', 'WAITERS', 'VALUE'],
    ['a b?', '8', '0s', '9s', '2', 'next'],
    ['  waiter 1', 'first\\n\\u001b[2J'],
    ['  waiter 2', '{"id":2}'],
    ['idle', '7', '0s', '9s', '0', 'holder'],
    [''],
  ]);
  expect(JSON.parse((await locks(200, later, '-o', 'json')).out)).toEqual([later, { ...idle, queue: [] }]);
});

it('only counts the waiters at a node of 0.8.0, and says so', async () => {
  const { code, out, errors } = await locks(400, { code: 'INVALID_PARAMETER' }, '-o', 'json');
  expect([code, errors]).toEqual([0, expect.stringContaining('only counted')]);
  expect(JSON.parse(out)).toEqual([
    { ...busy, queue: null },
    { ...idle, queue: [] },
  ]);
});

it('leaves out a lock that was released after the listing', async () => {
  const { code, out } = await locks(404, { code: 'NOT_LOCKED' }, '-o', 'json');
  expect([code, JSON.parse(out)]).toMatchObject([0, [idle]]);
});
