import { createServer } from 'node:http';
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { listenOnLoopback } from '../../../../test/support/ports.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

const writes: string[] = [];
let port: number;

/** Responds as a node of 0.8.0 does. */
const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://node');
  const isDryRun = searchParams.has('dry-run');
  const responses: Record<string, readonly [number, object]> = {
    'GET /schema': [200, { schemas: [{ prefix: 's/', nested: false, schema: { writeOnly: true } }] }],
    'GET /key/s/a': [200, { key: 's/a', value: 'hunter2', createRevision: 1, modRevision: 1, version: 1 }],
    'GET /key/b': [200, { key: 'b', value: 'other', createRevision: 1, modRevision: 1, version: 1 }],
    'PUT /schema': [200, { checked: 0, violations: [], next: null, warnings: ['They stop concealing.'] }],
    'DELETE /schema': isDryRun ? [400, { code: 'INVALID_PARAMETER', detail: '' }] : [200, { deleted: 1 }],
  };
  const [status, body] = responses[`${request.method} ${pathname}`] ?? [404, { code: 'NOT_FOUND', detail: '' }];
  if (request.method !== 'GET' && pathname === '/schema' && !isDryRun) {
    writes.push(String(request.method));
  }
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});

beforeAll(async () => {
  port = await listenOnLoopback(server);
});

beforeEach(() => {
  writes.length = 0;
});

afterAll(() => server[Symbol.asyncDispose]());

function raftctl(command: string): Promise<Run> {
  const child = startIn('.', command.split(' '), { RAFTDB_ENDPOINTS: `127.0.0.1:${port}` });
  child.stdin.end('{}');
  return endOf(child);
}

it('conceals by the schemas that the node lists', async () => {
  expect(await raftctl('config diff s/a b --diff')).toMatchObject({ out: expect.stringContaining('(concealed)') });
});

it.each([
  ['schema set s/ - --prefix', 'stop concealing'],
  ['schema del s/ --prefix', 'too old'],
])('runs %s only with --yes, and never in a dry run', async (command, warning) => {
  const errors = expect.stringContaining(warning);
  expect(await raftctl(command)).toMatchObject({ code: 2, errors });
  expect(await raftctl(`${command} --dry-run --yes`)).toMatchObject({ code: 0, errors });
  expect(writes).toEqual([]);
  expect(await raftctl(`${command} --yes`)).toMatchObject({ code: 0 });
  expect(writes).not.toEqual([]);
});
