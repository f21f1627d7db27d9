import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { copyKeys, exactJson, RaftdbClient, rawJson } from '../../../client/src/index.js';
import { isBytes } from '../../../client/src/values/bytes.js';
import { importTree } from '../../src/trees/import-tree.js';
import { Output } from '../../src/output/output.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

const folder = mkdtempSync(join(tmpdir(), 'raftctl-trees-'));
let cluster: ProcessCluster;
let client: RaftdbClient;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1, quickBootstrap);
  client = new RaftdbClient({ endpoints: cluster.node('node01').url, json: exactJson });
});

afterAll(async () => {
  await client.close();
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

beforeEach(async () => {
  await Promise.all([client.deletePrefix('a', { literal: true }), client.deletePrefix('b', { literal: true })]);
});

function raftctl(command: string, input: string | Buffer = ''): Promise<Run> {
  const child = startIn(folder, command.split(' '), { RAFTDB_ENDPOINTS: cluster.node('node01').url });
  child.stdin.end(input);
  return endOf(child);
}

/** Every key with its JSON text or its bytes. */
async function stored(): Promise<Record<string, string | number[]>> {
  const { items } = await client.page();
  return Object.fromEntries(
    items.map(({ key, value }) => [key, isBytes(value) ? [...value] : exactJson.stringify(value)]),
  );
}

function writeFiles(files: Readonly<Record<string, string | Buffer>>): void {
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), contents);
  }
}

function writeBeforeNextTransaction(key: string): void {
  const spy = jest.spyOn(client, 'txn').mockImplementation(async (transaction) => {
    spy.mockRestore();
    await client.put(key, 'concurrent');
    return client.txn(transaction);
  });
}

const numbered = (count: number): [string, number][] =>
  Array.from({ length: count }, (_, index) => [`a/${1000 + index}`, index]);
const failure = (code: number, text: string): Record<string, unknown> => ({
  code,
  errors: expect.stringContaining(text),
});

describe('cp and mv', () => {
  it('move a folder in one revision, with exact values, leases and TTLs, and without its siblings', async () => {
    const json = '{ "id": 12345678901234567890,\n "price": 2.50 }';
    const lease = await client.lease('1h');
    await client.putMany({ 'a/json': rawJson(json), 'a/x/bytes': Uint8Array.of(255), 'a2/x': 1 });
    await client.put('a/leased', null, { lease: lease.id });
    const { revision } = await client.put('a/ttl', 1, { ttl: '1h' });
    expect(JSON.parse((await raftctl('mv --prefix a b -o json')).out)).toEqual({
      keys: 4,
      steps: 1,
      revision: revision + 1,
      first: { from: 'a/json', to: 'b/json' },
    });
    expect(await stored()).toEqual({
      'b/json': json,
      'b/x/bytes': [255],
      'b/leased': 'null',
      'b/ttl': '1',
      'a2/x': '1',
    });
    expect((await client.getItem('b/leased'))?.lease).toBe(lease.id);
    expect((await client.getItem('b/ttl'))?.remainingMs).toBeGreaterThan(3_000_000);
  });

  it('replace an existing key only with --overwrite', async () => {
    await client.putMany({ 'a/x': 1, 'b/x': 2 });
    expect(await raftctl('cp a/x b/')).toMatchObject(failure(4, '--overwrite'));
    expect(await raftctl('cp a/x b/ --overwrite')).toMatchObject({ code: 0, out: 'Copied 1 key\n' });
    expect(await stored()).toEqual({ 'a/x': '1', 'b/x': '1' });
  });

  it('need --in-steps beyond one transaction', async () => {
    await client.putMany(numbered(128));
    expect((await raftctl('cp --prefix a a2')).out).toMatch(/^Copied 128 keys, such as "a\/(.+)" to "a2\/\1"\n$/);
    expect(await raftctl('mv --prefix a b')).toMatchObject(failure(4, '--in-steps'));
    expect((await raftctl('mv --prefix a b --in-steps')).out).toMatch(/^Moved 128 keys in 2 steps, such as /);
    expect([await client.count('a/'), await client.count('b/')]).toEqual([0, 128]);
  });

  it.each([
    ['missing', { from: 'a/none/', to: 'b2/' }],
    ['exists', { from: 'a/x/', to: 'b/' }],
    ['invalid', { from: 'a/x/', to: 'a/x/y/' }],
    ['invalid', { from: 'a/x/', to: 'b'.repeat(1024) }],
    ['tooLarge', { from: 'a/x/', to: 'b2/' }],
    ['locked', { from: 'a/', to: 'b2/', inSteps: true }],
  ])('refuse a folder as %s before any write', async (reason, request) => {
    await client.putMany({ 'a/x/1': 'x'.repeat(600_000), 'a/x/2': 'x'.repeat(600_000), 'b/other': 1 });
    await client.lock('a/z', {}, async () => {
      await expect(copyKeys(client, { ...request, prefix: true })).rejects.toMatchObject({ reason });
      expect(await client.count()).toBe(4);
    });
  });

  it.each(['a/x', 'b/x', 'b/y'])('keep a concurrent write of %s', async (key) => {
    await client.putMany({ 'a/x': 1, 'a/y': 2, 'b/x': 3 });
    const before = await stored();
    writeBeforeNextTransaction(key);
    const moving = copyKeys(client, { from: 'a/', to: 'b/', prefix: true, move: true, overwrite: true });
    await expect(moving).rejects.toMatchObject({ reason: 'changed' });
    expect(await stored()).toEqual({ ...before, [key]: '"concurrent"' });
  });
});

describe('import --prefix', () => {
  it.each([
    ['YAML', 'db:\n  id: 12345678901234567890\n  hosts: [x, 2.50]\nnone: {}'],
    ['JSON', '{"db": {"id": 12345678901234567890, "hosts": ["x", 2.50]}, "none": {}}'],
  ])('splits nested %s into keys, also in UTF-16', async (_format, text) => {
    await raftctl('import - --prefix a', Buffer.from(`\ufeff${text}`, 'utf16le'));
    expect(await stored()).toEqual({ 'a/db/id': '12345678901234567890', 'a/db/hosts': '["x",2.50]', 'a/none': '{}' });
  });

  it('stores each file of a ConfigMap volume once, byte for byte', async () => {
    const version = '..2026_01_02_03_04_05.678';
    writeFiles({ [`map/${version}/db/url`]: '\ufeffx\r\n', 'map/.key': Buffer.of(255), 'map/.git/HEAD': '' });
    symlinkSync(version, join(folder, 'map/..data'));
    symlinkSync('..data/db', join(folder, 'map/db'));
    await raftctl('import map --prefix a/');
    expect(await stored()).toEqual({ 'a/db/url': '"\ufeffx\\r\\n"', 'a/.key': [255] });
    expect((await raftctl('import map --prefix a/')).out).toContain('2 unchanged');
  });

  it.each([
    ['contains', '.'],
    ['outside', '..'],
  ])('refuses a link with the message "%s"', async (message, target) => {
    writeFiles({ [`links${target.length}/file`]: '' });
    symlinkSync(target, join(folder, `links${target.length}/link`));
    expect(await raftctl(`import links${target.length} --prefix a`)).toMatchObject(failure(2, message));
    expect(await stored()).toEqual({});
  });

  it('applies the difference that a dry run shows, and spares siblings, locks and unchanged keys', async () => {
    await client.putMany({ 'a/same': 1, 'a/other': '2', 'a/old': 1, 'a2/x': 1 });
    const yaml = 'same: 1\nother: 2\nnew: 3';
    const report = (verb: string): string =>
      `+ a/new\n~ a/other\n- a/old\n${verb} 3 keys from yaml: 1 added, 1 changed, 1 deleted, 1 unchanged\n`;
    await client.lock('a/lock', {}, async () => {
      expect((await raftctl('import - --prefix a --prune --dry-run', yaml)).out).toBe(report('Would import'));
      expect((await raftctl('import - --prefix a --prune', yaml)).out).toBe(report('Imported'));
      expect(await client.holder('a/lock')).not.toBeNull();
    });
    expect(await stored()).toEqual({ 'a/same': '1', 'a/other': '2', 'a/new': '3', 'a2/x': '1' });
    expect((await client.getItem('a/same'))?.version).toBe(1);
  });

  it.each([
    ['--prefix= --prune', 2, 'not empty', '{"x":1}'],
    ['--prefix --dry-run', 2, 'Expected a folder', '{"x":1}'],
    ['--prefix a --prune', 2, 'no keys', '{}'],
    ['--prefix a --prune', 2, '--format export', '{"a/old":1}'],
    ['--prefix a --prune --format export', 2, 'already begin', '{"a/old":1}'],
    ['--prefix a --prune --format export', 2, 'already begin', '{"a/old":1,"apple":1}'],
    ['--prefix a --prune', 4, 'Cannot store', `{"x":"${'x'.repeat(2 ** 20)}"}`],
  ])('changes nothing with %s, and exits with %i: %s', async (flags, code, message, json) => {
    await client.put('a/old', 1);
    writeFiles({ 'source.json': json });
    expect(await raftctl(`import source.json ${flags}`)).toMatchObject(failure(code, message));
    expect(await stored()).toEqual({ 'a/old': '1' });
  });

  it.each([
    [127, 4, 0],
    [128, 6, 128],
  ])(
    'does not prune a key that was written after the comparison, beside %i new keys',
    async (count, exitCode, written) => {
      await client.put('a/old', 1);
      writeFiles({ 'new.json': JSON.stringify(Object.fromEntries(numbered(count).map(([, index]) => [index, 1]))) });
      writeBeforeNextTransaction('a/old');
      const output = Object.assign(new Output(false), { note: jest.fn() });
      const context = {
        client,
        output,
        options: { prefix: 'a', prune: true },
        interruption: () => new AbortController().signal,
      };
      await expect(importTree(context, join(folder, 'new.json'))).rejects.toMatchObject({ exitCode });
      expect(await stored()).toMatchObject({ 'a/old': '"concurrent"' });
      expect(await client.count('a/')).toBe(written + 1);
    },
  );
});

it('txn deletes a prefix that ends in a digit only with --literal', async () => {
  await client.putMany({ 't/1/a': 1, 't/10/a': 1 });
  const nested = '{"then": [{"op": "txn", "then": [{"op": "deletePrefix", "prefix": "t/1"}]}]}';
  expect(await raftctl('txn', nested)).toMatchObject(failure(2, 'or add --literal'));
  expect(await client.count('t/')).toBe(2);
  expect(await raftctl('txn --literal', nested)).toMatchObject({ code: 0 });
  expect(await client.count('t/')).toBe(0);
});

describe('schema', () => {
  it('attaches, enforces, prints and deletes a schema', async () => {
    const yaml = 'properties:\n  value: {type: integer}';
    expect(await raftctl('schema set a/ - --prefix --nested', yaml)).toMatchObject({ code: 0 });
    expect(await raftctl('put a/value 10')).toMatchObject(failure(4, 'add --json'));
    expect(await raftctl('put a/value 10 --json')).toMatchObject({ code: 0 });
    expect(JSON.parse((await raftctl('schema get a/ --prefix')).out)).toEqual({
      properties: { value: { type: 'integer' } },
    });
    expect((await raftctl('schema list')).out).toMatch(/^a\/ +nested prefix .*integer/m);
    expect(await raftctl('schema del a/')).toMatchObject(failure(3, '--prefix'));
    await raftctl('schema del a/ --prefix');
    expect(await client.listSchemas()).toEqual([]);
  });

  it.each(['{"const": 9007199254740993}', 'const: 9007199254740993'])('keeps the digits of %s', async (schema) => {
    await raftctl('schema set a -', schema);
    expect((await raftctl('schema get a')).out).toBe('{\n  "const": 9007199254740993\n}\n');
    await client.deleteSchema({ key: 'a' });
  });

  it.each(['schema set a -', 'schema del a'])('lets `%s` end the concealment with --yes', async (command) => {
    await client.putSchema({ key: 'a' }, { writeOnly: true });
    expect(await raftctl(`${command} --yes`, '{}')).toMatchObject({
      code: 0,
      errors: expect.stringContaining('earlier versions'),
    });
    await client.deleteSchema({ key: 'a' });
  });

  it('lists the violations of all pages in a dry run', async () => {
    await client.putMany(numbered(250));
    const { code, out } = await raftctl('schema set a/ - --prefix --dry-run', '{"type":"string"}');
    expect([code, out.match(/must be string/g)?.length, await client.listSchemas()]).toEqual([4, 250, []]);
  });

  it('stops a move halfway, which reports its progress and can be continued', async () => {
    await client.putMany(numbered(100));
    await client.putSchema({ key: 'b/1099' }, false);
    const stopped = await raftctl('mv --prefix a b --in-steps');
    expect(stopped).toMatchObject(failure(6, 'Moved 64 of 100 keys'));
    expect(stopped.errors).not.toContain('Nothing was changed');
    await client.deleteSchema({ key: 'b/1099' });
    expect((await raftctl('mv --prefix a b --in-steps --overwrite')).out).toMatch(/^Moved 36 keys, such as /);
    expect(await client.count('b/')).toBe(100);
  });
});
