import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { RemovalRefusedError } from '../../../../src/consensus/callers/consensus.errors.js';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import { until } from '../../../support/eventually.js';
import { asking, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

let folder: string;
let auditFile: string;
let http: HttpHarness;

beforeAll(async () => {
  folder = temporaryFolder();
  auditFile = join(folder, 'audit.log');
  http = await startHttp({ auditFile });
});

afterAll(async () => {
  await http.close();
});

async function lines(file: string, count: number): Promise<Record<string, unknown>[]> {
  const read = () => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : []);
  await until(() => read().length >= count, `${count} lines in ${file}`);
  return read().map((line) => JSON.parse(line) as Record<string, unknown>);
}

it('there is a line for each change with who, what and how it ended, and no value', async () => {
  const ask = (method: 'PUT' | 'POST' | 'DELETE' | 'GET', url: string, payload?: string, headers = {}) =>
    http.app.inject({ method, url, headers, ...(payload === undefined ? {} : { payload }) });
  await ask('PUT', '/key/a', '"a value"');
  await ask('PUT', '/key/a', '"a value"', { 'if-none-match': '*' });
  await ask('POST', '/key', '{"b": "a value", "c": 2}');
  await ask('DELETE', '/key?prefix=b');
  await ask('POST', '/txn', '{"then": [{"op": "put", "key": "d", "value": "a value"}, {"op": "get", "key": "a"}]}');
  await ask('POST', '/increment/n');
  await ask('POST', '/increment/n?max=1');
  await ask('GET', '/key/a');
  const found = await lines(auditFile, 7);
  expect(found.map(({ action, on, outcome, revision }) => [action, on, outcome, revision])).toEqual([
    ['put', { key: 'a' }, 'done', 1],
    ['put', { key: 'a' }, 'CONDITION_FAILED', 1],
    ['put', { keys: ['b', 'c'], count: 2 }, 'done', 2],
    ['delete', { prefix: 'b' }, 'done', 3],
    ['txn', { writes: ['d'] }, 'done', 4],
    ['increment', { key: 'n' }, 'done', 5],
    ['increment', { key: 'n' }, 'OUT_OF_RANGE', 5],
  ]);
  expect(found[0]).toMatchObject({ node: 'node01', token: null, from: '127.0.0.1', time: expect.any(String) });
  expect(readFileSync(auditFile, 'utf8')).not.toContain('a value');
});

it('a file that was moved away is followed by a new one', async () => {
  renameSync(auditFile, `${auditFile}.1`);
  await until(() => existsSync(auditFile));
  await http.app.inject({ method: 'PUT', url: '/key/z', payload: '1' });
  expect(await lines(auditFile, 1)).toMatchObject([{ on: { key: 'z' } }]);
});

it('a waiter has a second line once it gets the lock', async () => {
  const lock = () => http.app.inject({ method: 'POST', url: '/lock/job?wait=1m', payload: { ttl: '1m' } });
  const before = (await lines(auditFile, 0)).length;
  const first = (await lock()).json<{ fence: number }>();
  const waiting = lock().then((response) => response.json<{ fence: number }>());
  await lines(auditFile, before + 2);
  await http.app.inject({ method: 'DELETE', url: `/lock/job?fence=${first.fence}` });
  const found = (await lines(auditFile, before + 4)).filter(({ action }) => action === 'lock acquire');
  expect(found.map(({ outcome, revision }) => [outcome, revision])).toEqual([
    ['done', first.fence],
    ['LOCKED', undefined],
    ['done', (await waiting).fence],
  ]);
});

it('the outcome of a refusal is the code of its response, also in a batch', async () => {
  const file = join(folder, 'refusals.log');
  const full = await startHttp({ auditFile: file });
  const ask = asking(() => full);
  const large = 'x'.repeat(600_000);
  await ask('PUT', '/key/large', large);
  const capacity = { id: 'node01', storeBytes: 700_000, idempotencyBytes: 65_536, historyBytes: 0 };
  const data = encodeCommand({ idempotency: null, command: { kind: 'quota', step: 'announce', capacity } });
  await full.raft.propose(data, { timeoutMs: 1000 });
  const get = { op: 'get', key: 'large' };
  const refused = [
    await ask('PUT', '/key/more', large),
    await ask('POST', '/txn', { then: [get, get] }),
    await ask('DELETE', '/lock/free?fence=1'),
    await ask('PUT', '/key/a?lease=1', 1),
  ].map(({ body }) => body);
  const { body } = await ask('POST', '/batch', { operations: [{ op: 'put', key: 'more', value: large }] });
  const codes = [...refused, ...(body.results as object[])].map((each) => ('code' in each ? each.code : null));
  expect(codes).toEqual(['STORAGE_FULL', 'RESULT_TOO_LARGE', 'LOCK_LOST', 'LEASE_NOT_FOUND', 'STORAGE_FULL']);
  expect((await lines(file, 1 + codes.length)).map(({ outcome }) => outcome)).toEqual(['done', ...codes]);
  await full.close();
});

it('a refused restore or change of the cluster has a line with the code of its response', async () => {
  const ask = asking(() => http);
  const before = (await lines(auditFile, 0)).length;
  jest.spyOn(http.raft, 'changeMembership').mockRejectedValue(new RemovalRefusedError('unknownMember'));
  const codes = [
    await ask('POST', '/restore', 'no backup'),
    await ask('DELETE', '/cluster/members/absent'),
    await ask('POST', '/cluster/leader', { id: 'absent' }),
    await ask('POST', '/cluster/level'),
  ].map(({ body }) => body.code ?? 'done');
  expect(codes).toEqual(['INVALID_BACKUP', 'NOT_FOUND', 'NOT_FOUND', 'done']);
  expect((await lines(auditFile, before + codes.length)).slice(before).map(({ outcome }) => outcome)).toEqual(codes);
});
