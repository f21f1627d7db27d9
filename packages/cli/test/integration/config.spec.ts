import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { until } from '../../../../test/support/eventually.js';
import { RaftdbError, rawJson } from '../../../client/src/index.js';
import { copy } from '../../src/commands/copy.js';
import { applyFiles, diffKeys, getMember } from '../../src/config/documents.js';
import type { ApplyFlags } from '../../src/config/documents.js';
import type { EditFlags } from '../../src/config/edit-key.js';
import { setMember } from '../../src/config/set-member.js';
import type { SetFlags } from '../../src/config/set-member.js';
import { rollBack } from '../../src/config/versions.js';
import { jsonOf, treeOf } from '../../src/documents/json-tree.js';
import { InProcess } from '../support/in-process.js';

let cli: InProcess;

beforeAll(async () => {
  cli = await InProcess.start();
});
afterAll(() => cli.stop());
beforeEach(() => cli.clear());

const apply = (texts: readonly string[], flags: ApplyFlags = {}) =>
  cli.run(flags, (context) =>
    applyFiles(
      context,
      'app',
      texts.map((text, index) => cli.file(`${index}.yaml`, text)),
    ),
  );
const set = (path: string, value: string, flags: SetFlags = { json: true }) =>
  cli.run(flags, (context) => setMember(context, { key: 'app', path }, value));
const get = (path: string) => cli.run({}, (context) => getMember(context, { key: 'app', path }));
const compare = (from: string, to: string, flags: EditFlags = { diff: true }) =>
  cli.run(flags, (context) => diffKeys(context, { from, to }));
const rollback = (to: number, flags: EditFlags = {}) =>
  cli.run({ to, ...flags }, (context) => rollBack(context, 'app'));
const put = async (json: string) => (await cli.client.put('app', rawJson(json))).revision;
const indented = (json: string) => jsonOf(treeOf(json), '\n');
const ending = (code: number, text: string) => ({ code, errors: expect.stringContaining(text) });

function writeBeforeNextPut(json: string): void {
  beforeNextPut(() => put(json));
}

function beforeNextPut(interfere: () => Promise<unknown>): void {
  const spy = jest.spyOn(cli.client, 'put').mockImplementation(async (...given) => {
    spy.mockRestore();
    await interfere();
    return cli.client.put(...given);
  });
}

describe('config apply', () => {
  it('stores a member on each line, unless the document is large', async () => {
    await apply(['a: 1']);
    expect(await cli.stored()).toEqual({ app: '{\n  "a": 1\n}' });
    expect(await apply([`a: ${'x'.repeat(2 ** 20 - '{"a":""}'.length)}`])).toMatchObject({ code: 0 });
  });

  it('merges objects, replaces arrays, and deletes only by the null of a later file', async () => {
    await put('{"old":1}');
    await apply([
      '{kept: null, gone: 1, db: {id: 12345678901234567890, hosts: [a, b]}}',
      '{gone: null, db: {hosts: [null], __proto__: 2.50}}',
    ]);
    expect(await cli.stored()).toEqual({
      app: indented('{"kept":null,"db":{"id":12345678901234567890,"hosts":[null],"__proto__":2.50}}'),
    });
  });

  it('writes nothing if only the order and the escapes differ', async () => {
    const revision = await put('{"a": "\\u00e9", "b": 1}');
    expect((await apply(['{b: 1, a: é}'])).out).toBe(`"app" is unchanged at revision ${revision}`);
  });

  it('warns unless the key has a schema of its own', async () => {
    await cli.client.putSchema({ prefix: 'app' }, {});
    expect(await apply(['{}'])).toMatchObject(ending(0, 'no schema of its own'));
    expect(await cli.stored()).toEqual({ app: '{}' });
    await cli.client.putSchema({ key: 'app' }, {});
    expect((await apply(['{}'])).errors).toBe('');
  });

  it.each([{}, { app: { a: 1 } }, { app: { a: 200 } }])(
    'checks the schema in a dry run on the store %j',
    async (keys) => {
      await cli.client.putMany({ other: 1, ...keys });
      await cli.client.putSchema({ key: 'app' }, { properties: { a: { maximum: 100 } } });
      const before = await cli.client.page();
      expect(await apply(['a: 200'], { dryRun: true })).toMatchObject(ending(4, 'maximum'));
      expect((await apply(['a: 2'], { dryRun: true })).out).toContain('Would write "app": 1 change');
      expect(await cli.client.page()).toEqual(before);
    },
  );

  it('checks the size in a dry run', async () => {
    const run = await apply([`a: ${'x'.repeat(2 ** 20)}`], { dryRun: true });
    expect(run).toMatchObject({ code: 4, errors: expect.stringMatching(/^A value must be at most/) });
  });

  it('changes nothing if a later file is bad', async () => {
    expect(await apply(['a: 1', ''])).toMatchObject(ending(2, '1.yaml, line 1: the document is empty'));
    expect(await cli.stored()).toEqual({});
  });

  it.each([
    ['a name without a value', ['db: {host: a}', 'db:']],
    ['a former boolean', ['enabled: no']],
    ['a commit hash that reads as a number', ['commit: 12345e6']],
  ])('writes %s only with --yes, but previews and repeats it without', async (_, texts) => {
    expect(await apply(texts)).toMatchObject(ending(2, 'Add --yes'));
    expect(await apply(texts, { dryRun: true })).toMatchObject(ending(0, 'line 1'));
    expect(await cli.stored()).toEqual({});
    expect((await apply([...texts, 'other: 1'], { yes: true })).out).toContain('Wrote');
    expect(await apply([...texts, 'other: 1'])).toMatchObject({ code: 0 });
  });

  it('keeps a TTL or a lease, and says so', async () => {
    await cli.client.put('app', {}, { ttl: '1h' });
    expect(await apply(['a: 1'])).toMatchObject(ending(0, 'keeps its TTL'));
    expect((await cli.client.getItem('app'))?.remainingMs).toBeGreaterThan(0);
    const { id } = await cli.client.lease('1h');
    await cli.client.put('app', {}, { lease: id });
    await apply(['a: 1']);
    expect(await cli.client.getItem('app')).toMatchObject({ lease: id, version: 4 });
  });
});

it('fails apply and rollback after a concurrent write, and repeats set', async () => {
  const first = await put('{}');
  writeBeforeNextPut('{"other":1}');
  expect(await apply(['a: 1'])).toMatchObject(ending(4, 'Another client'));
  writeBeforeNextPut('{"other":2}');
  expect(await rollback(first)).toMatchObject(ending(4, 'Another client'));
  writeBeforeNextPut('{"other":3}');
  await set('a', '1');
  expect(await cli.stored()).toEqual({ app: indented('{"other":3,"a":1}') });
});

describe('config set and get', () => {
  it.each([
    ['{"9":1.0,"1":1e2}', 'a.b', '{"9":1.0,"1":1e2,"a":{"b":2.50}}'],
    ['{}', '__proto__.x', '{"__proto__":{"x":2.50}}'],
    ['{}', '/~1a.b/~01/', '{"/a.b":{"~1":{"":2.50}}}'],
    ['{"a":1,"a.b":1}', 'a.b', '{"a":1,"a.b":2.50}'],
    ['{"a":{"b":1},"a.b":1}', 'a.b', '{"a":{"b":2.50},"a.b":1}'],
    ['{"a":[0,1]}', 'a.0', '{"a":[2.50,1]}'],
    ['{"a":[0]}', 'a.-', '{"a":[0,2.50]}'],
  ])('find in %s the path %s', async (before, path, after) => {
    await put(before);
    await set(path, '2.50');
    expect(await cli.stored()).toEqual({ app: indented(after) });
    expect((await get(path.replace('-', '1'))).out).toBe('2.50');
  });

  it.each([
    ['{"a":1}', 'a.b', 4, 'a is not an object'],
    ['{"a":[]}', 'a.1', 4, 'no such index'],
    ['{"a":[1]}', 'a[0]', 2, 'db.hosts.0'],
    ['{}', '', 2, 'path is empty'],
    ['"text"', 'a', 4, 'not a JSON object'],
  ])('refuse in %s the path "%s"', async (before, path, code, message) => {
    await put(before);
    expect(await set(path, '1')).toMatchObject(ending(code, message));
    expect(await cli.stored()).toEqual({ app: before });
  });

  it('refuse an argument that was not valid UTF-8', async () => {
    expect(await set('a', 'caf\ufffd', {})).toMatchObject(ending(2, 'U+FFFD'));
    expect(await cli.stored()).toEqual({});
  });

  it('suggest --json where a string replaces a number', async () => {
    await put('{"a":1,"b":1}');
    await cli.client.putSchema({ key: 'app' }, { properties: { a: { type: 'integer' } } });
    expect(await set('a', '2', { yes: true })).toMatchObject(ending(4, 'instead of a string, add --json'));
    expect(await set('b', '2', {})).toMatchObject(ending(2, '--json'));
    expect((await get('b')).out).toBe('1');
    expect(await set('b', '2', { yes: true })).toMatchObject({ code: 0 });
    expect((await get('')).out).toBe('{\n  "a": 1,\n  "b": "2"\n}');
    expect(await get('constructor')).toMatchObject(ending(3, 'no member'));
  });
});

describe('a diff', () => {
  it('has one line for each change', async () => {
    await put('{"id":9007199254740993,"list":[1,2,3],"a.b":null,"db":{}}');
    await cli.client.put('other', { id: 9007199254740992, list: [1, 9, 2, 3], db: { url: 'x\n' } });
    expect((await compare('app', 'other')).out.split('\n')).toEqual([
      '~ id: 9007199254740993 -> 9007199254740992',
      '+ list.1: 9',
      '- /a.b: null',
      '+ db.url: "x\\n"',
      '4 changes from "app" to "other"',
    ]);
  });

  it.each([false, true])(
    'shows only paths outside a terminal, or with --diff if either key is concealed (%s)',
    async (diff) => {
      await cli.client.putSchema({ key: 'app' }, { properties: { password: { writeOnly: diff } } });
      await cli.client.put('other', { a: 'secret' });
      const first = await put('{"a":"secret1"}');
      const runs = [
        await apply(['a: secret2'], { diff }),
        await set('a', 'secret3', { diff }),
        await rollback(first, { diff }),
        await compare('app', 'other', { diff }),
        await compare('other', 'app', { diff }),
      ];
      expect(runs.map(({ out }) => out.split('\n')[0])).toEqual(runs.map(() => '~ a: (concealed)'));
      expect(JSON.stringify(runs)).not.toContain('secret');
      expect(runs.map(({ errors }) => errors.includes('add --diff'))).toEqual(runs.map(() => !diff));
    },
  );

  it('shows nothing if the schemas cannot be read', async () => {
    jest.spyOn(cli.client, 'listSchemas').mockRejectedValueOnce(new Error('refused'));
    expect(await apply(['a: secret'])).toEqual({ code: 1, out: '', errors: 'refused' });
  });
});

describe('rollback', () => {
  it.each([rawJson('{ "b": 1.0, "a": 2 }'), null, Uint8Array.of(255)])(
    'restores value %# exactly, also after a deletion',
    async (value) => {
      const { revision } = await cli.client.put('app', value);
      const original = await cli.stored();
      for (const change of [() => put('{"a":2,"b":1.0}'), () => cli.client.delete('app')]) {
        await change();
        await rollback(revision);
        expect(await cli.stored()).toEqual(original);
      }
    },
  );

  it.each([
    ['has expired', '1s', () => until(async () => (await cli.client.getItem('app')) === undefined)],
    ['was deleted', '1h', () => cli.client.delete('app')],
    ['was replaced by a permanent one', '1h', () => put('2')],
  ])('makes a value with a TTL that %s permanent only with --yes', async (_, ttl, end) => {
    const { revision } = await cli.client.put('app', 1, { ttl });
    await end();
    const before = await cli.stored();
    expect(await rollback(revision)).toMatchObject(ending(2, 'would never expire'));
    expect(await cli.stored()).toEqual(before);
    await rollback(revision, { yes: true });
    expect(await cli.stored()).toEqual({ app: '1' });
  });

  it('keeps the TTL of a key that still has one', async () => {
    const { revision } = await cli.client.put('app', 1, { ttl: '1h' });
    await cli.client.put('app', 2, { ttl: '1h' });
    expect(await rollback(revision)).toMatchObject({ code: 0 });
    expect(await cli.client.getItem('app')).toMatchObject({ version: 3, remainingMs: expect.any(Number) });
  });

  it('refuses a deletion, an unknown revision, and a value that breaks the present schema', async () => {
    const first = await put('1');
    await cli.client.delete('app');
    const last = await put('2');
    await cli.client.putSchema({ key: 'app' }, { minimum: 2 });
    expect(await rollback(first)).toMatchObject(ending(4, 'minimum'));
    expect(await rollback(first + 1)).toMatchObject(ending(4, 'never deletes'));
    expect(await rollback(0)).toMatchObject(ending(3, 'no value'));
    expect(await rollback(last + 1)).toMatchObject(ending(3, 'last changed'));
    expect(await cli.stored()).toEqual({ app: '2' });
  });
});

describe('a missing list', () => {
  it.each(['{}', '{"list":null}'])('is created by an append to %s', async (json) => {
    await put(json);
    await set('list.-.name', '1');
    expect(await cli.stored()).toEqual({ app: indented('{"list":[{"name":1}]}') });
  });

  it.each(['list.0', 'object.-'])('is not created by %s, which is refused', async (path) => {
    await put('{"object":{}}');
    expect(await set(path, '1')).toMatchObject(ending(2, 'is the name of a member'));
  });
});

describe('a deleted document', () => {
  const last = '{"banner":"a","db":{"password":"hidden"},"list":[1]}';

  it.each([
    ['set', () => set('banner', '1', { yes: true }), '- db\n- list'],
    ['a dry run', () => set('db.port', '1', { dryRun: true }), '- banner\n- db.password\n- list'],
    ['an append', () => set('list.-', '2', { yes: true }), '- banner\n- db\n- list.0'],
    ['apply', () => apply(['{banner: b, list: [2]}']), '- db'],
  ])('makes %s name the lost members and the rollback, but no values', async (_, edit, lost) => {
    const revision = await put(last);
    await cli.client.delete('app');
    const run = await edit();
    expect(run).toMatchObject(
      ending(
        0,
        `version:\n${lost}\nTo restore that version: raftctl rollback app --to ${revision} --endpoints localhost:8091\n`,
      ),
    );
    expect(run.out + run.errors).not.toContain('hidden');
  });

  it('is noticed if it has expired', async () => {
    await cli.client.put('app', rawJson(last), { ttl: '1s' });
    await until(async () => (await cli.client.getItem('app')) === undefined);
    expect(await set('banner', '1')).toMatchObject(ending(2, '"app" expired at revision'));
  });

  it('is noticed if the deletion comes during the command', async () => {
    await put(last);
    beforeNextPut(() => cli.client.delete('app'));
    expect(await set('banner', '1')).toMatchObject(ending(2, 'lacks 2 members'));
    expect(await cli.stored()).toEqual({});
  });

  it('causes no warning if nothing is lost', async () => {
    await put('{"banner":{"text":"a"}}');
    await cli.client.delete('app');
    expect((await set('banner', '{}')).errors).not.toContain('deleted');
  });
});

describe.each([false, true])('a copy with move: %s', (move) => {
  const run = (from: string, to: string, yes = false) =>
    cli.run({ yes }, (context) => copy(context, { from, to, move, prefix: from.endsWith('/'), overwrite: true }));

  it('makes permanent keys expire only with --yes', async () => {
    await Promise.all(['a/1', 'a/2', 'a/3', 'a/4', 'b/1'].map((key) => cli.client.put(key, 1, { ttl: '1h' })));
    await cli.client.putMany({ 'b/2': 1, 'b/3': 1, 'a/5': 1, 'b/5': 1 });
    const before = await cli.client.page('', { keysOnly: true });
    expect(await run('a/', 'b/')).toMatchObject(ending(2, '"b/2" and 1 other key: a permanent key is replaced'));
    expect(await cli.client.page()).toMatchObject({ revision: before.revision });
    expect((await run('a/', 'b/', true)).out).toContain('5 keys, such as "a/1" to "b/1"');
  });

  it('works behind a proxy that refuses the list of schemas', async () => {
    const refusal = new RaftdbError('Not Found', { code: 'UNEXPECTED_ANSWER', status: 404 });
    jest.spyOn(cli.client, 'listSchemas').mockRejectedValueOnce(refusal);
    await cli.client.put('a', 1);
    expect(await run('a', 'b')).toMatchObject({ code: 0, errors: '' });
  });

  it('takes a value out of concealment only with --yes', async () => {
    await cli.client.putSchema({ prefix: 'secrets/' }, { writeOnly: true });
    await cli.client.put('secrets/a', 1);
    expect(await run('secrets/a', 'secrets/b')).toMatchObject({ code: 0, errors: '' });
    expect(await run('secrets/b', 'open')).toMatchObject(ending(2, '"open": the source is concealed'));
    expect(await cli.stored()).not.toHaveProperty('open');
    expect(await run('secrets/b', 'open', true)).toMatchObject({ code: 0 });
  });
});
