import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster, quickBootstrap } from '../../../../test/support/cluster/process-cluster.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';

const secret = 's'.repeat(32);
const folder = mkdtempSync(join(tmpdir(), 'raftctl-config-'));
let cluster: ProcessCluster;

beforeAll(async () => {
  writeFileSync(join(folder, 'root'), secret);
  cluster = await ProcessCluster.start(1, ['--root-token-file', join(folder, 'root'), ...quickBootstrap]);
});

afterAll(async () => {
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

function raftctl(command: string, input = '', token = secret): Promise<Run> {
  const child = startIn(folder, command.split(' '), {
    RAFTDB_ENDPOINTS: cluster.node('node01').url,
    RAFTDB_TOKEN: token,
  });
  child.stdin.end(input);
  return endOf(child);
}

it('applies, promotes, shows who changed what, and rolls back', async () => {
  writeFileSync(join(folder, 'defaults.yaml'), 'percent: 10\nname: shop');
  const applied = JSON.parse((await raftctl('config apply prod defaults.yaml -o json --diff')).out) as {
    revision: number;
  };
  expect(applied).toMatchObject({ changed: true, changes: [{ type: 'added', path: '/percent', value: 10 }, {}] });
  await raftctl('config apply staging defaults.yaml -', '{"percent": 50}');
  await raftctl('cp staging prod --overwrite');
  expect((await raftctl('history prod --diff')).out).toMatch(
    /^revision \d+: changed by root.*\n {2}~ percent: 10 -> 50\nrevision \d+: created/,
  );
  await raftctl(`rollback prod --to ${applied.revision}`);
  expect((await raftctl('config get prod percent')).out).toBe('10\n');
});

it('conceals values from a read-only token, and fails its dry run even without a change', async () => {
  await raftctl('schema set db -', 'writeOnly: true');
  await raftctl('config set db password -', 'hidden\n');
  const reader = (await raftctl('token create reader --read db --literal')).out.trim();
  const [created] = JSON.parse((await raftctl('history db --diff -o json', '', reader)).out) as { changes: unknown }[];
  expect(created?.changes).toEqual([{ type: 'added', path: '/password' }]);
  expect(created).not.toHaveProperty('value');
  expect(await raftctl('config apply db - --dry-run', 'password: hidden', reader)).toMatchObject({
    code: 4,
    errors: expect.stringContaining('permissions'),
  });
  expect(await raftctl('import - --prefix db/ --dry-run', 'a: 1', reader)).toMatchObject({
    code: 0,
    errors: expect.stringContaining('schemas were not checked'),
  });
});

it('conceals a value from a token that may not read the whole prefix of the schema', async () => {
  await raftctl('schema set --prefix secrets/ -', 'writeOnly: true');
  await raftctl('config set secrets/db password -', 'hidden\n');
  const reader = (await raftctl('token create narrow --read secrets/db --literal')).out.trim();
  expect((await raftctl('history secrets/db --diff', '', reader)).out).toContain('+ password: (concealed)');
});

it('refuses an empty pipe as an override, because its writer may have failed', async () => {
  writeFileSync(join(folder, 'base.yaml'), 'a: 1');
  expect(await raftctl('config apply piped base.yaml -')).toMatchObject({ code: 2 });
  expect(await raftctl('config apply piped base.yaml -', '# none')).toMatchObject({ code: 0 });
});

it('prints values into a pipe only with --diff, also as JSON', async () => {
  const { revision } = JSON.parse((await raftctl('config apply logged - -o json', 'a: old')).out) as {
    revision: number;
  };
  expect(JSON.parse((await raftctl('config set logged a new -o json')).out)).toMatchObject({
    concealed: true,
    changes: [expect.not.objectContaining({ value: 'new' })],
  });
  expect((await raftctl(`rollback logged --to ${revision} --diff`)).out).toContain('~ a: "new" -> "old"');
});

it.each([
  ['schema del vault', '', 'stop concealing'],
  ['schema set vault -', '{}', 'stop concealing'],
  ['schema set vault/ -', '{}', 'without --prefix'],
  ['schema set vault -', 'writeOnly: true\nenum: [on]', 'YAML 1.2'],
])('runs %s with %j only with --yes', async (command, input, warning) => {
  await raftctl('schema set vault -', 'writeOnly: true');
  const before = await raftctl('schema list');
  expect(await raftctl(command, input)).toMatchObject({ code: 2, errors: expect.stringContaining(warning) });
  expect(await raftctl('schema list')).toEqual(before);
  expect(await raftctl(`${command} --yes`, input)).toMatchObject({ code: 0 });
});

it('warns a script of refused increments, and discards lasting versions only with --yes', async () => {
  const warned = (code: number, warning: string) => ({ code, errors: expect.stringContaining(warning) });
  await raftctl('put hits 1 --json');
  expect(await raftctl('schema set hits - --dry-run', '{}')).toMatchObject(warned(0, 'Increments will be refused'));
  const attached = await raftctl('schema set hits -', '{}');
  expect(attached).toMatchObject(warned(0, 'Increments will be refused'));
  expect(attached.errors.match(/Warning/g)).toHaveLength(1);
  await raftctl('put hits 2 --json');
  expect(await raftctl('schema del hits --dry-run')).toMatchObject(warned(0, 'lasting versions'));
  expect(await raftctl('schema del hits')).toMatchObject(warned(2, 'lasting versions'));
  expect(await raftctl('schema del hits --yes')).toMatchObject({ code: 0 });
});
