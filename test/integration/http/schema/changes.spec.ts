import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { searchedKeysMax } from '../../../../src/services/schema/side-effects.js';
import type { SchemaList } from '../../../../src/shared/protocol/schemas.js';
import { schemaConditionLevel } from '../../../../src/state-machine/index.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;

const secret = { writeOnly: true };
const reveals = expect.stringContaining('stop concealing');
const refused = { status: 412, code: 'CONDITION_FAILED' };

async function send(line: string, body?: unknown, token = node.root): Promise<Record<string, unknown>> {
  const [method = '', url = ''] = line.split(' ');
  const response = await node.send(method, url, bearer(token), body);
  return { ...response.json<object>(), status: response.statusCode };
}

const listed = async () => (await send('GET /schema')).schemas as SchemaList['schemas'];
const onDelete = async (scope: string) => (await send(`DELETE /schema?${scope}&dry-run=true`)).warnings;
const onAttach = async (scope: string, schema = {}) =>
  (await send(`PUT /schema?${scope}&dry-run=true`, schema)).sideEffects;

beforeEach(async () => {
  node = await TokenNode.start({ requestTimeoutMs: 60_000 });
});

afterEach(() => node.http.close());

test('a token is told which of its keys are concealed, and no other name', async () => {
  await send('PUT /schema?prefix=secrets/&nested=true', { properties: { db: secret } });
  await send('PUT /schema?key=app/password', secret);
  await send('PUT /schema?prefix=app/', {});
  const concealedFor = async (scope: { key: string } | { prefix: string }) =>
    (await send('GET /schema/concealed', undefined, await node.createToken({ access: 'read', ...scope }))).concealed;
  const all = [{ key: 'app/password' }, { prefix: 'secrets/' }];
  expect((await send('GET /schema/concealed')).concealed).toEqual(all);
  expect(await concealedFor({ prefix: 'app/' })).toEqual([{ key: 'app/password' }]);
  expect(await concealedFor({ prefix: 'secrets/db/' })).toEqual([{ prefix: 'secrets/db/' }]);
  expect(await concealedFor({ key: 'secrets/a' })).toEqual([{ key: 'secrets/a' }]);
  expect(await concealedFor({ key: 'secrets' })).toEqual([]);
  await node.require(false);
  expect(await concealedFor({ key: 'secrets' })).toEqual(all);
});

describe('a dry run', () => {
  test('deletes nothing, and is only for admins', async () => {
    await send('PUT /schema?key=a', {});
    const line = 'DELETE /schema?key=a&dry-run=true';
    expect(await send(line)).toEqual({ status: 200, deleted: 1, warnings: [] });
    expect(await send('DELETE /schema?key=b&dry-run=true')).toEqual({ status: 200, deleted: 0, warnings: [] });
    expect(await send(line, undefined, await node.createToken({ access: 'write', prefix: '' }))).toMatchObject({
      status: 403,
    });
    expect(await listed()).toHaveLength(1);
  });

  test('warns of revealed values unless another schema conceals them', async () => {
    for (const scope of ['prefix=s/', 'prefix=s/db/', 'key=s/a', 'key=own']) {
      await send(`PUT /schema?${scope}`, secret);
    }
    for (const warningsOf of [onDelete, onAttach]) {
      expect([await warningsOf('prefix=s/'), await warningsOf('key=own')]).toEqual([[reveals], [reveals]]);
      for (const scope of ['prefix=s/db/', 'key=s/a', 'key=s/none', 'prefix=own', 'prefix=']) {
        expect([scope, await warningsOf(scope)]).toEqual([scope, []]);
      }
    }
    expect(await onAttach('prefix=s/', { items: secret })).toEqual([]);
  });

  test('warns of lasting versions if there is more than the present value', async () => {
    const loss = [expect.stringContaining('lasting versions')];
    await send('PUT /schema?key=a', {});
    await send('PUT /schema?prefix=a', {});
    await send('PUT /key/a', 'first');
    expect(await onDelete('key=a')).toEqual([]);
    await send('PUT /key/a', 'second');
    expect([await onDelete('key=a'), await onDelete('prefix=a'), await onAttach('key=a')]).toEqual([loss, [], []]);
    await send('DELETE /key/a');
    expect(await onDelete('key=a')).toEqual(loss);
  });

  test('warns of a counter that can still be incremented', async () => {
    const warnings = [expect.stringMatching(/^Increments will be refused.*"c\/hits"/)];
    await send('POST /key', { 'c/a': 1.5, 'c/b': '1' });
    await send('POST /lock/c/lock', { ttl: '1h', value: 1 });
    expect(await onAttach('prefix=c/')).toEqual([]);
    await send('POST /increment/c/hits', {});
    expect([await onAttach('prefix=c/'), await onAttach('key=c/hits')]).toEqual([warnings, warnings]);
    expect(await send('PUT /schema?key=c/hits', {})).toMatchObject({ warnings, sideEffects: warnings });
    expect([await onAttach('prefix=c/'), await onAttach('key=c/hits')]).toEqual([[], []]);
  });

  test('says so if it cannot rule out a counter', async () => {
    await send(
      'POST /key',
      Object.fromEntries(Array.from({ length: searchedKeysMax + 1 }, (_, index) => [`m/${index}`, ''])),
    );
    expect(await onAttach('prefix=m/', { type: 'null' })).toEqual([expect.stringContaining('too many keys')]);
    await send('PUT /schema?prefix=m', { type: 'null' });
    expect(await onAttach('prefix=m/', { type: 'null' })).toEqual([]);
  });
});

describe('a condition', () => {
  test.each(['PUT', 'DELETE'])(
    'of a %s is decided in the log, after a change that this node has not seen',
    async (method) => {
      await send('PUT /schema?prefix=a/&ifDigest=0', {});
      const change = async (digest = 0) =>
        send(`${method} /schema?prefix=a/&ifDigest=${digest}`, method === 'PUT' ? true : undefined);
      const { raft } = node.http;
      jest.spyOn(raft, 'propose').mockImplementationOnce(async (...proposal) => {
        await node.apply({
          kind: 'schema',
          step: 'attach',
          schema: { scope: { prefix: 'a/' }, isNested: true, text: '{}' },
        });
        return raft.propose(...proposal);
      });
      expect(await change((await listed())[0]?.digest)).toMatchObject(refused);
      expect(await change(0)).toMatchObject(refused);
      expect(await listed()).toMatchObject([{ nested: true }]);
      expect(await change((await listed())[0]?.digest)).toMatchObject({ status: 200 });
    },
  );

  test('is tested only by a dry run below its level', async () => {
    await node.http.close();
    node = await TokenNode.start({ requestTimeoutMs: 60_000 }, schemaConditionLevel - 1);
    expect(await send('PUT /schema?key=a&ifDigest=0', {})).toMatchObject({ code: 'UPGRADE_PENDING' });
    expect(await send('DELETE /schema?key=a&ifDigest=0')).toMatchObject({ code: 'UPGRADE_PENDING' });
    expect(await send('PUT /schema?key=a&ifDigest=0&dry-run=true', {})).toMatchObject({ status: 200 });
    expect(await send('PUT /schema?key=a', {})).toMatchObject({ status: 200 });
    expect(await send('PUT /schema?key=a&ifDigest=0&dry-run=true', {})).toMatchObject(refused);
    expect(await send('DELETE /schema?key=a&ifDigest=0&dry-run=true')).toMatchObject(refused);
  });
});

test.each(['', '"$schema":"http://json-schema.org/draft-07/schema#",'])(
  '{%s…} keeps a large integer',
  async (draft) => {
    const payload = `{${draft}"const":9007199254740993}`;
    await node.http.app.inject({ method: 'PUT', url: '/schema?key=a', headers: bearer(node.root), payload });
    for (const url of ['/schema', '/schema?pretty']) {
      expect((await node.send('GET', url, bearer(node.root))).body).toContain('9007199254740993');
    }
  },
);
