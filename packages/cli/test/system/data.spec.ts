import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { LIST_LIMIT_DEFAULT } from '../../../../src/http/routes/shared/read-options.js';
import { inJobs } from '../../../../test/support/in-jobs.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { RaftdbClient } from '../../../client/src/index.js';
import type { Page } from '../../../client/src/index.js';
import { exportOf, keysWithJson } from '../support/json-texts.js';
import { endOf, program, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Environment, Run } from '../../../../test/support/raftctl.js';

let cluster: ProcessCluster;
let client: RaftdbClient;
let folder: string;
let env: Environment;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1);
  folder = mkdtempSync(join(tmpdir(), 'raftctl-data-'));
  env = { RAFTDB_ENDPOINTS: cluster.node('node01').url };
  client = new RaftdbClient(cluster.node('node01').url);
});

afterAll(async () => {
  await client.close();
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

async function clear(): Promise<void> {
  const initials = new Set<string>();
  for await (const { key } of client.list('', { keysOnly: true })) {
    initials.add(Array.from(key)[0] ?? '');
  }
  await Promise.all([...initials].map((initial) => client.deletePrefix(initial, { literal: true })));
}

beforeEach(clear);

function raftctl(args: readonly string[], input = '', more: Environment = {}): Promise<Run> {
  const child = startIn(folder, args, { ...env, ...more });
  child.stdin.end(input);
  return endOf(child);
}

const numbered = (count: number, suffix = ''): [string, string][] =>
  Array.from({ length: count }, (_, index) => [`k/${100_000 + index}${suffix}`, '1']);

it('passes any key and JSON text through put, get, export and import unchanged', async () => {
  const property = fc.property(keysWithJson(60), async (pairs) => {
    await clear();
    const single = pairs.filter((_, index) => index % 15 === 0);
    const others = exportOf(pairs.filter((pair) => !single.includes(pair)));
    expect(await raftctl(['import', '-'], others)).toMatchObject({ code: 0, errors: '' });
    for (const [key, json] of single) {
      await raftctl(['put', '--json', '--', key, json]);
      expect((await raftctl(['get', '--raw', '--', key])).out).toBe(`${json}\n`);
    }
    expect(await raftctl(['export'])).toEqual({ code: 0, out: exportOf(pairs), errors: '' });
  });
  await fc.assert(property, { seed: 1, numRuns: 3, endOnFailure: true });
});

it('txn compares numbers as written, and exits with 4 if a condition fails', async () => {
  await raftctl(['put', 'price', '2.50', '--json']);
  const txn = (price: string): Promise<Run> =>
    raftctl(['txn'], `{"if":[{"key":"price","value":${price}}],"else":[{"op":"get","key":"price"}]}`);
  expect(await txn('2.50')).toMatchObject({ code: 0 });
  expect(await txn('2.5')).toMatchObject({ code: 4, out: expect.stringContaining('"value":2.50') });
});

it('reads @FILE only in the syntax of Consul', async () => {
  writeFileSync(join(folder, 'settings'), 'a: 1\n');
  await raftctl(['kv', 'put', '@a', '@settings']);
  await raftctl(['put', 'b', '@settings']);
  expect([await client.get('@a'), await client.get('b')]).toEqual(['a: 1\n', '@settings']);
});

it.each(['-', 'cut.json'])('import %s writes nothing if the end is missing', async (file) => {
  const cut = exportOf(numbered(2000)).slice(0, -2);
  writeFileSync(join(folder, 'cut.json'), cut);
  expect(await raftctl(['import', file], file === '-' ? cut : '')).toMatchObject({ code: 2 });
  expect(await client.count()).toBe(0);
});

it('imports, exports and lists more data than fits in its heap', async () => {
  const content = exportOf(numbered(20_000).map(([key]) => [key, `"1e${'0'.repeat(1500)}"`]));
  const small = { NODE_OPTIONS: '--max-old-space-size=28' };
  expect(await raftctl(['import', '-'], content, small)).toMatchObject({ code: 0 });
  expect((await raftctl(['export'], '', small)).out === content).toBe(true);
  expect(JSON.parse((await raftctl(['ls', '-o', 'json'], '', small)).out)).toHaveLength(20_000);
  expect((await raftctl(['ls', '-l'], '', small)).out.trimEnd().split('\n')).toHaveLength(20_001);
});

it('a dry run skips what the import skips', async () => {
  const content = JSON.stringify({ a: 1, '': 2, large: 'x'.repeat(2 ** 20) });
  const expected = { source: 'raftdb', keys: 1, leftOut: [{ key: '' }, { key: 'large' }] };
  expect(JSON.parse((await raftctl(['import', '-', '-o', 'json', '--dry-run'], content)).out)).toMatchObject(expected);
  expect(await client.count()).toBe(0);
  expect(JSON.parse((await raftctl(['import', '-', '-o', 'json'], content)).out)).toMatchObject(expected);
});

it('exports no expiring key on any page', async () => {
  await client.putMany(numbered(2000));
  await client.putMany(numbered(2000, '/ttl'), { ttl: '1h' });
  const lease = await client.lease('1h');
  await client.putMany(numbered(2000, '/leased'), { lease: lease.id });
  const { out, errors } = await raftctl(['export']);
  await lease.revoke();
  expect(errors).toContain('4000 keys');
  expect(Object.entries(JSON.parse(out) as object)).toEqual(numbered(2000));
});

it('exports one revision while keys come and go', async () => {
  await client.putMany([...numbered(1000), ['z/old', 1], ['z/ttl-by-now', 1]]);
  await client.putMany({ 'z/old-ttl': 1, 'z/permanent-by-now': 1 }, { ttl: '1h' });
  const { out, errors } = await exportDuring(async () => {
    await client.putMany({ 'z/new': 2, 'z/permanent-by-now': 2 });
    await client.putMany({ 'z/new-ttl': 2, 'z/ttl-by-now': 2 }, { ttl: '1h' });
    await client.deletePrefix('z/old', { literal: true });
  });
  expect(Object.entries(JSON.parse(out) as object).slice(1000)).toEqual([
    ['z/old', 1],
    ['z/ttl-by-now', 1],
  ]);
  expect(errors).toBe('Skipped 2 keys with a lease or TTL.\n');
});

it('drops no permanent key while keys are written and deleted', async () => {
  await client.putMany([...numbered(5001), ['z/key', 0]]);
  const { out, errors } = await exportDuring((page) =>
    page % 2 === 0 ? client.put('z/key', page) : client.deletePrefix('z/'),
  );
  expect([Object.entries(JSON.parse(out) as object), errors]).toEqual([[...numbered(5001), ['z/key', 0]], '']);
});

it('says to export again if an erase overtakes the export', async () => {
  await client.putMany([...numbered(1000), ['z/secret', 1]]);
  const { code, errors } = await exportDuring(async () => {
    await client.put('z/secret', 2);
    await client.request('POST', '/erase/z/secret');
  });
  expect([code, errors]).toEqual([4, expect.stringMatching(/export is incomplete.* Run it again/)]);
});

/** Runs an export, and `write` between each page and the next. */
async function exportDuring(write: (page: number) => Promise<unknown>): Promise<Run> {
  let pages = 0;
  const forward = async (path: string, response: ServerResponse): Promise<void> => {
    const fromNode = await fetch(cluster.node('node01').url + path);
    const text = await fromNode.text();
    pages += 1;
    await (typeof (JSON.parse(text) as Page).next === 'string' ? write(pages) : null);
    response.writeHead(fromNode.status).end(text);
  };
  let run: Run = { code: null, out: '', errors: '' };
  await withServer(
    (request, response) => void forward(request.url ?? '', response),
    async (endpoint) => {
      run = await raftctl(['export', '--endpoints', endpoint]);
    },
  );
  return run;
}

it('accepts an empty token file where no token is required', async () => {
  writeFileSync(join(folder, 'no-token'), '\n');
  const { code, errors } = await raftctl(['ls', '--token-file', 'no-token']);
  expect([code, errors]).toEqual([0, expect.stringContaining('no-token is empty')]);
});

it('lists keys, changes and leases beyond the first page', async () => {
  await client.putMany(numbered(1020));
  for (let round = 0; round < 34; round += 1) {
    await Promise.all(
      numbered(30).flatMap(() => [client.put('changed', 1), client.request('POST', '/lease', { body: { ttl: '1h' } })]),
    );
  }
  for (const [command, lines] of [
    ['ls k/', 1020],
    ['get --prefix k/', 1021],
    ['history changed', 1021],
    ['lease list', 1021],
  ] as const) {
    expect(new Set((await raftctl(command.split(' '))).out.trimEnd().split('\n')).size).toBe(lines);
  }
});

it('status shows the quota', async () => {
  expect((await raftctl(['status'])).out).toMatch(/^quota [\d.]+ (?:[KM]i)?B of [\d.]+ [MG]iB used \(\d+%\)/m);
});

const acquire = (name: string, value = '1'): Promise<Response> =>
  fetch(`${cluster.node('node01').url}/lock/${name}`, { method: 'POST', body: `{"ttl":"1h","value":${value}}` });

it('locks lists all pages of the locks with a prefix', async () => {
  const names = Array.from({ length: LIST_LIMIT_DEFAULT + 1 }, (_, index) => `jobs/${10_000 + index}`);
  await inJobs([...names, 'other'], 16, (name) => acquire(name, '2.50'));
  expect(JSON.parse((await raftctl(['locks', 'jobs/', '-o', 'json'])).out)).toMatchObject(
    names.map((name) => ({ name })),
  );
  expect((await raftctl(['locks', 'o'])).out).toMatch(/^LOCK +FENCE.*\nother +\d+ +\d+s +\d+s +0 +2\.50\n$/);
});

it('lock names the holder with its value as it was written', async () => {
  await acquire('taken', '1234567890123456789');
  expect((await raftctl(['lock', 'taken', '--no-wait'])).errors).toContain('by 1234567890123456789,');
});

it('lock list acquires a lock of that name, and points to locks', async () => {
  const child = startIn(folder, ['lock', 'list'], env);
  const run = endOf(child);
  await once(child.stdout, 'readable');
  child.kill('SIGINT');
  expect(await run).toMatchObject({
    out: expect.stringContaining('list is held'),
    errors: expect.stringContaining('`raftctl locks`'),
  });
});

const withTerminal = describeIf(hasProgram('script', ['-qec', 'true', '/dev/null']));

async function onTerminal(command: string): Promise<string> {
  const args = ['-qec', `'${process.execPath}' '${program}' ${command}`, '/dev/null'];
  return (await endOf(spawn('script', args, { cwd: folder, env: { ...env, PATH: process.env.PATH } }))).out;
}

withTerminal('on a terminal', () => {
  it('ls -l shortens a long value, which get and a pipe show whole', async () => {
    const [long, short] = ['😀'.repeat(81), 'x'.repeat(80)];
    await client.putMany({ long, short });
    expect(await onTerminal('ls -l')).toMatch(/ 😀{79}…\s+short .* x{80}\s*$/u);
    for (const command of ['ls -l | cat', 'ls -l -o json', 'get --prefix l']) {
      expect(await onTerminal(command)).toContain(long);
    }
  });

  it.each(['get b', 'get b --raw', 'get b --file -', 'ls -l', 'history b'])(
    '%s shows bytes in base64',
    async (command) => {
      await client.put('b', Buffer.from('\u001b[1m\u00ff', 'latin1'));
      const out = await onTerminal(command);
      expect([out.includes('base64:G1sxbf8='), out.includes('\u001b')]).toEqual([true, false]);
    },
  );

  it('export counts the keys while it writes to a file', async () => {
    await client.putMany({ a: 1, b: 2 });
    expect(await onTerminal('export > keys.json')).toContain('export: 2 keys');
    expect(JSON.parse(readFileSync(join(folder, 'keys.json'), 'utf8'))).toEqual({ a: 1, b: 2 });
    expect(JSON.parse(await onTerminal('export'))).toEqual({ a: 1, b: 2 });
  });
});

withTerminal('control characters', () => {
  const text = 'a\u001b[1m\u009b1m';

  it.each(['ls', 'get b', 'get b --file -', 'get b -o json', 'export', 'lock --no-wait held', 'locks'])(
    'are escaped on a terminal by %s',
    async (command) => {
      await client.putMany({ [text]: 1, b: text });
      const out = await client.lock('held', { value: text }, () => onTerminal(command));
      expect(out).toContain('a\\u001b[1m\\u009b1m');
    },
  );

  it('pass through a pipe unchanged', async () => {
    await client.put(text, text);
    expect([(await raftctl(['ls'])).out, (await raftctl(['get', text])).out]).toEqual([`${text}\n`, `${text}\n`]);
  });
});

it('lists one level of folders, as names, a table or JSON', async () => {
  await client.putMany({ 'a/b/1': 1, 'a/b/2': 2, 'a/c': 3, 'a/d\u001b/1': 4, ab: 5 });
  const ls = async (...flags: string[]): Promise<string> => (await raftctl(['ls', 'a/', '-d', '/', ...flags])).out;
  expect(await ls()).toBe('a/b/\na/c\na/d\u001b/\n');
  expect(await ls('-l')).toMatch(/^a\/b\/[ -]*\na\/c +\d+ +1 +3/m);
  expect(JSON.parse(await ls('-o', 'json'))).toMatchObject([
    { prefix: 'a/b/' },
    { key: 'a/c', value: 3 },
    { prefix: 'a/d\u001b/' },
  ]);
});
