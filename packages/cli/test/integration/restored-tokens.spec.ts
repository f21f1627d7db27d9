import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, jest } from '@jest/globals';
import { startNode } from '../../../../src/index.js';
import type { RunningNode } from '../../../../src/index.js';
import { TestIssuer } from '../../../../test/support/http/test-issuer.js';
import { exactJson, RaftdbClient } from '../../../client/src/index.js';
import type { CreatedToken, TokenInfo, TokenList } from '../../../client/src/index.js';
import { restore } from '../../src/backups/restoring/restore.js';
import type { RestoreFlags } from '../../src/backups/restoring/restore.js';
import { save } from '../../src/backups/saving/save.js';
import { newAgeKey } from '../support/age-keys.js';
import type { AgeKey } from '../support/age-keys.js';
import { InProcess } from '../support/in-process.js';

/** Its own server has no root token. */
let cli: InProcess;
let issuer: TestIssuer;
let key: AgeKey;
let file: string;
let node: RunningNode;
let admin: RaftdbClient;
let app: CreatedToken;
let original: readonly TokenInfo[];

const tokens = async () => (await admin.request<TokenList>('GET', '/token')).tokens;
const names = async () => (await tokens()).map(({ name }) => name).sort();
const create = (name: string, more: object) =>
  admin.request<CreatedToken>('POST', '/token', {
    body: { name, rules: [{ access: 'write', prefix: 'app/' }], ...more },
  });
const group = { binding: { issuer: 'sso', group: 'web' } };
const run = (flags: RestoreFlags, { from = file, client = admin } = {}) =>
  cli.run({ yes: true, identityFile: [key.identityFile], ...flags }, (context) =>
    restore({ ...context, client }, from),
  );
const said = (code: number, message: RegExp) => ({ code, errors: expect.stringMatching(message) });

async function start(secret: string): Promise<void> {
  node = await startNode({
    rootTokenFile: cli.file('root', secret),
    jwtIssuers: issuer.setting(),
    dialBackoffMaxMs: 10,
  });
  admin = new RaftdbClient({ endpoints: node.url, token: `root.${secret}`, timeoutMs: 60_000 });
}

async function stop(): Promise<void> {
  jest.restoreAllMocks();
  await admin.close();
  await node.stop();
}

beforeAll(async () => {
  [cli, issuer] = [await InProcess.start(), await TestIssuer.start()];
  key = await newAgeKey(join(cli.folder, 'key'));
  file = join(cli.folder, 'lost.backup');
  await start('l'.repeat(40));
  await admin.putMany({ 'app/state': 'saved', large: 'x'.repeat(600_000) });
  app = await create('app', { ttl: '1h' });
  await create('group-a', group);
  await create('group-b', group);
  await create('locked-out', { binding: { issuer: 'sso', subject: 'retired' } });
  original = await tokens();
  await cli.run({ recipient: key.recipient }, (context) => save({ ...context, client: admin }, file));
  await cli.run({}, (context) => save({ ...context, client: admin }, `${file}.plain`));
  await stop();
});

afterAll(() => Promise.all([cli.stop(), issuer.stop()]));
beforeEach(() => start('n'.repeat(40)));
afterEach(stop);

it('keeps a revoked subject locked out', async () => {
  const { id } = await create('retired', { binding: { issuer: 'sso', subject: 'retired' } });
  await admin.request('DELETE', `/token/${id}`);
  const from = join(cli.folder, 'revoked.backup');
  await cli.run({ recipient: key.recipient }, (context) => save({ ...context, client: admin }, from));
  await admin.request('DELETE', `/token/${id}?unbind=true`);

  expect(await run({ tokensOnly: true }, { from })).toMatchObject({ code: 0 });
  expect(await tokens()).toContainEqual(expect.objectContaining({ id, revoked: true }));
});

it('shows the tokens and asks, and then the old secrets work under a new root token', async () => {
  expect(await run({ tokens: true, yes: false })).toMatchObject(
    said(2, /app +write app\/.*creates 4 tokens\. Add --yes/s),
  );
  expect((await run({ tokens: true, dryRun: true })).out).toContain('Would restore 4 tokens');
  expect([await names(), await admin.count('')]).toEqual([['root'], 0]);
  expect((await run({ tokens: true })).out).toMatch(/Restored 2 keys.*Restored 4 tokens/s);
  expect(await tokens()).toEqual(original);
  const response = await fetch(`${node.url}/key/app/state?raw`, { headers: { authorization: `Bearer ${app.token}` } });
  expect(await response.text()).toBe('saved');
});

it('only mentions the tokens without the flag, keeps their file, and adds them later without replacing keys', async () => {
  expect(await run({})).toMatchObject(said(0, /^The backup has 4 tokens.*\n$/));
  expect(await names()).toEqual(['root']);
  await admin.put('app/state', 'later');
  const scheduled = await cli.run({ recipient: key.recipient }, (context) => save({ ...context, client: admin }, file));
  expect(scheduled).toMatchObject(said(1, /has the tokens of another cluster/));
  await run({ tokensOnly: true });
  expect([await tokens(), await admin.get('app/state')]).toEqual([original, 'later']);
});

it('skips expired tokens, and bindings that the cluster has', async () => {
  await create('from-chart', group);
  jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_600_000);
  expect(await run({ tokens: true })).toMatchObject(said(0, /app .*expired.*group-a .*binding/s));
  expect(await names()).toEqual(['from-chart', 'locked-out', 'root']);
});

it('restores keys first and a locked-out subject before its group, and completes an interrupted run', async () => {
  const request = admin.request.bind(admin);
  let puts = 0;
  jest
    .spyOn(admin, 'request')
    .mockImplementation((method, ...rest) =>
      method === 'PUT' && (puts += 1) === 4 ? Promise.reject(new Error('cut off')) : request(method, ...rest),
    );
  expect(await run({ tokens: true })).toMatchObject(said(6, /--tokens-only.*Only 3 of 4 tokens/s));
  expect([await names(), await admin.count('')]).toEqual([['app', 'group-a', 'locked-out', 'root'], 2]);
  expect((await run({ tokens: true })).out).toContain('Restored 1 token. Skipped 3.');
  expect(await tokens()).toEqual(original);
  expect((await run({ tokensOnly: true })).out).toBe('No token needs to be restored.');
});

it('changes nothing if the backup has no tokens, or is damaged after them', async () => {
  expect(await run({ tokens: true }, { from: `${file}.plain` })).toMatchObject(
    said(4, /not encrypted.*has no tokens/s),
  );
  writeFileSync(`${file}.cut`, readFileSync(file).subarray(0, -1));
  for (const flags of [{ tokens: true }, { tokensOnly: true }]) {
    expect(await run(flags, { from: `${file}.cut` })).toMatchObject(said(1, /damaged/));
  }
  expect([await names(), await admin.count('')]).toEqual([['root'], 0]);
});

it('puts the keys of a secured cluster into an open one only with --allow-open', async () => {
  for (const flags of [{}, { prefix: 'app' }]) {
    expect(await run(flags, cli)).toMatchObject(said(4, /--allow-open/));
  }
  expect(await run({ allowOpen: true, tokens: true }, cli)).toMatchObject(said(4, /no root token/));
  expect(await cli.stored()).toEqual({});
  expect(await run({ allowOpen: true }, cli)).toMatchObject(said(0, /Warning: no token is required/));
});

it('restores a folder with a token for only that folder', async () => {
  const client = new RaftdbClient({ endpoints: node.url, json: exactJson, token: (await create('owner', {})).token });
  expect(await run({ prefix: 'app' }, { client }).finally(() => client.close())).toMatchObject({ code: 0 });
  expect(await admin.get('app/state')).toBe('saved');
});

it('backs up the keys with a warning if only the tokens are refused', async () => {
  await admin.request('PUT', '/rights', { body: { required: false } });
  const client = new RaftdbClient(node.url);
  const saving = cli.run({ recipient: key.recipient }, (context) => save({ ...context, client }, `${file}.open`));
  expect(await saving.finally(() => client.close())).toMatchObject(said(0, /does not include the tokens.*admin token/));
});
