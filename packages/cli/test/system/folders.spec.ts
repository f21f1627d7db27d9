import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { until } from '../../../../test/support/eventually.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { endOf, program } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';
import { RaftdbClient } from '../../../client/src/index.js';
import type { LockPage } from '../../../client/src/index.js';

const secret = 's'.repeat(40);
const folder = mkdtempSync(join(tmpdir(), 'raftctl-folders-'));
let cluster: ProcessCluster;
let client: RaftdbClient;

beforeAll(async () => {
  writeFileSync(join(folder, 'root'), secret);
  writeFileSync(join(folder, 'raftctl'), `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"`, { mode: 0o700 });
  cluster = await ProcessCluster.start(1, [`--root-token-file=${join(folder, 'root')}`, '--history-bytes-max=1048576']);
  client = new RaftdbClient({ endpoints: cluster.node('node01').url, token: `root.${secret}` });
});

afterAll(async () => {
  await client.close();
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

function shell(line: string, ...args: string[]): Promise<Run> {
  const env = {
    PATH: `${folder}:${process.env.PATH}`,
    RAFTDB_ENDPOINTS: cluster.node('node01').url,
    RAFTDB_TOKEN: secret,
  };
  const child = spawn('bash', ['--norc', '-c', line, 'bash', ...args], { cwd: folder, env });
  child.stdin.end();
  return endOf(child);
}

const commandsIn = ({ errors }: Run): string => errors.match(/raftctl rollback .*/g)?.join(' && ') ?? 'false';

it('prints an undo line that a shell runs, whatever the prefix contains', async () => {
  const prefixes = ["it's $HOME `id` !*\\/", '--prune', 'line\n\u001b[2J\u202Ea/'];
  await client.putMany(prefixes.map((prefix) => [`${prefix}x`, 1] as const));
  const deletion = await shell('raftctl del --prefix --literal -- "$@"', ...prefixes);
  expect(deletion).toMatchObject({ out: '3 deleted\n', errors: expect.stringMatching(/^([ -~]+\n){3}$/) });
  await shell(commandsIn(deletion));
  expect(await Promise.all(prefixes.map((prefix) => client.get(`${prefix}x`)))).toEqual([1, 1, 1]);
});

it('undoes a deletion that passed a lock to its waiter', async () => {
  await client.put('jobs/x', 1);
  await client.request('POST', '/lock/jobs/lock', { body: { ttl: '1h' } });
  const deletion = until(async () => (await client.request<LockPage>('GET', '/lock')).locks[0]?.waiters === 1).then(
    () => shell('raftctl del --prefix jobs/'),
  );
  await client.lock('jobs/lock', { ttl: '1h' }, async () => {
    expect((await shell(commandsIn(await deletion))).out).toContain('+ jobs/x\nRestored 1 key');
  });
});

it('undoes import --prune on the same cluster, and prints no token', async () => {
  await client.putMany({ 'app/old': 1, 'app/edited': 1 });
  const flags = '--prefix app --prune --endpoints $RAFTDB_ENDPOINTS --token $RAFTDB_TOKEN';
  const pruning = await shell(`echo '{"edited":2,"new":2}' | raftctl import - ${flags}`);
  expect(pruning.errors).not.toContain(secret);
  await shell(`RAFTDB_ENDPOINTS=127.0.0.1:1 ${commandsIn(pruning)}`);
  expect(JSON.parse((await shell('raftctl export app/')).out)).toEqual({ 'app/old': 1, 'app/edited': 1 });
});

it('finds the revision of a deletion, and needs permissions only for the folder', async () => {
  await client.putMany({ 'team/x': 1 });
  const { revision } = await client.deletePrefix('team/');
  await shell('raftctl token create r --read team/ > reader; raftctl token create w --write team/ > writer');
  const listing = await shell('raftctl ls --deleted team/ --token-file reader');
  expect(listing.out).toMatch(new RegExp(`team/x +${revision} +20\\S+ +root`));
  expect((await shell(commandsIn(listing))).out).toContain('+ team/x\nWould restore');
  expect(await shell('raftctl ls --deleted --token-file reader')).toMatchObject({ code: 4, out: '' });
  const rollback = `raftctl rollback --prefix team --to ${revision - 1} --diff --token-file`;
  expect(await shell(`${rollback} reader`)).toMatchObject({ code: 4 });
  expect(await shell(`${rollback} writer`)).toMatchObject({ code: 0 });
  expect(await client.get('team/x')).toBe(1);
});

it('points to backups if the deleted folder does not fit the history, and restores it from one', async () => {
  await client.putMany({ 'big/1': 'x'.repeat(600_000), 'big/2': 'x'.repeat(600_000) });
  const { code, errors } = await shell('raftctl backup b.backup && raftctl del --prefix big/');
  expect([code, errors.includes('To undo'), errors.includes('raftctl restore')]).toEqual([0, false, true]);
  await client.put('later', 1);
  for (const command of [
    'restore b.backup --yes --prune',
    "restore b.backup --yes --prefix ''",
    'rollback big/1 --to 1 --prune',
  ]) {
    expect(await shell(`raftctl ${command}`)).toMatchObject({ code: 2 });
  }
  expect(await shell('raftctl restore b.backup --prefix big')).toMatchObject({ code: 0 });
  expect([await client.count('big/'), await client.get('later')]).toEqual([2, 1]);
});

describeIf(hasProgram('script', ['-qec', 'true', '/dev/null']))('at a terminal', () => {
  it('config set refuses if its value has used up standard input', async () => {
    await client.put('typed', { b: 1 });
    await client.delete('typed');
    const run = await shell(String.raw`printf 'x\n\004' | script -qec 'raftctl config set typed a -' /dev/null`);
    expect(run).toMatchObject({ code: 2, out: expect.stringMatching(/lacks 1 member.*Add --yes/s) });
  });

  it.each([
    ['', true],
    ['CI=true', false],
  ])('a diff with "%s" shows values: %s', async (variable, shows) => {
    await client.put('shown', { a: 'old' });
    const { out } = await shell(`${variable} script -qec 'raftctl config set shown a new' /dev/null`);
    expect(out).toContain(shows ? '~ a: "old" -> "new"' : '~ a: (concealed)');
  });

  it('config apply keeps a change that is made while it asks', async () => {
    writeFileSync(join(folder, 'base.yaml'), 'b: { c: 1 }');
    writeFileSync(join(folder, 'blank.yaml'), 'b:');
    await client.put('raced', { b: 1 });
    const answer = `until grep -qsE 'Type yes|Script done' screen; do sleep 0.1; done; raftctl config set raced urgent on >&2; echo yes`;
    const run = await shell(`(${answer}) | script -qfec 'raftctl config apply raced base.yaml blank.yaml' screen`);
    expect(run).toMatchObject({ code: 4, out: expect.stringContaining('Write {} to override nothing') });
    expect(await client.get('raced')).toEqual({ b: 1, urgent: 'on' });
  });

  describe.each(['set doc a 1', 'apply doc base.yaml blank.yaml'])('config %s, which loses values,', (command) => {
    it.each([
      ['', 'no', true, false],
      ['', 'yes', true, true],
      ['--yes', '', false, true],
      ['--dry-run', '', false, false],
      ['| cat', 'yes', true, true],
      ['< /dev/null', 'yes', false, false],
      ['2>&1 | cat', 'yes', false, false],
    ])('with "%s" and the answer "%s" asks: %s, and writes: %s', async (args, answer, asks, writes) => {
      writeFileSync(join(folder, 'base.yaml'), 'b: 1');
      writeFileSync(join(folder, 'blank.yaml'), 'b:');
      await client.put('doc', { b: 1 });
      await client.delete('doc');
      const { out } = await shell(`echo ${answer} | script -qec 'raftctl config ${command} ${args}' /dev/null`);
      expect(out).toMatch(/lacks 1 member|deletes 1 earlier value/);
      expect([out.includes('Type yes'), (await client.get('doc')) !== undefined]).toEqual([asks, writes]);
    });
  });
});

it.each([false, true])('every form of status tells whether tokens are required: %s', async (required) => {
  await client.request('PUT', '/rights', { body: { required } });
  for (const flags of ['', '--node', '--wait 1m -o json', '--node -o json']) {
    const { code, out, errors } = await shell(`raftctl status ${flags}`);
    expect([code, errors.includes('raftctl token require')]).toEqual([0, !required]);
    expect(out.includes(`"tokensRequired":${required}`)).toBe(flags.includes('json'));
  }
});
