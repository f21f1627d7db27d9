import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { OpenFeature } from '@openfeature/server-sdk';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { RaftdbClient } from 'raftdb-client';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { eventually, until } from '../../../../test/support/eventually.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';
import { RaftdbProvider } from '../../src/raftdb-provider.js';

const folder = fileURLToPath(new URL('../..', import.meta.url));
const flagsYaml = readFileSync(`${folder}/flags.yaml`, 'utf8');
const rolledOutTo = (percent: number): string =>
  flagsYaml.replace('new, 10', `new, ${percent}`).replace('old, 90', `old, ${100 - percent}`);

let cluster: ProcessCluster;
let env: { RAFTDB_ENDPOINTS: string };
let program: ChildProcessWithoutNullStreams | undefined;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1);
  env = { RAFTDB_ENDPOINTS: cluster.node('node01').url };
  expect(await raftctl('schema set flags/shop flags.schema.yaml')).toMatchObject({ code: 0 });
});

afterAll(async () => {
  program?.kill('SIGKILL');
  await cluster.destroy();
});

function raftctl(command: string, input = ''): Promise<Run> {
  const child = startIn(folder, command.split(' '), env);
  child.stdin.end(input);
  return endOf(child);
}

it('follows a rollout to a percentage of the customers, and a disabled flag', async () => {
  await raftctl('config apply flags/shop flags.yaml');
  program = spawn(process.execPath, ['dist/main.js'], { cwd: folder, env });
  let output = '';
  [program.stdout, program.stderr].forEach((stream) => stream.on('data', (chunk: Buffer) => (output += String(chunk))));
  const report = async (index: number): Promise<[hundreds: number, employees: string]> => {
    const line = await eventually(() => output.split('\n').slice(0, -1)[index], { failure: () => output });
    const [, count, employees = ''] = /(\d+) of 1000 customers, employees: (\w+)/.exec(line) ?? [];
    return [Math.round(Number(count) / 100), employees];
  };
  expect(await report(0)).toEqual([1, 'true']);
  await raftctl('config apply flags/shop -', rolledOutTo(50));
  expect(await report(1)).toEqual([5, 'true']);
  await raftctl('config set flags/shop flags.new-checkout.state DISABLED');
  expect(await report(2)).toEqual([0, 'false']);
});

it('refuses a misspelled field', async () => {
  const run = await raftctl('config apply flags/shop -', flagsYaml.replace('targeting', 'targetting'));
  expect(run).toMatchObject({ code: 4, errors: expect.stringContaining('targetting') });
});

it('confines a misspelled variant to its flag, on running and new replicas', async () => {
  const store = new RaftdbClient(env.RAFTDB_ENDPOINTS);
  const errors: string[] = [];
  const on = { state: 'ENABLED', variants: { on: 'on', off: 'off' }, defaultVariant: 'on' };
  const [off, typo] = ['off', 'of'].map((defaultVariant) => ({ ...on, defaultVariant }));
  const start = async (): Promise<RaftdbProvider> => {
    const provider = new RaftdbProvider(store, 'flags/typo', (error) => errors.push(String(error)));
    await provider.initialize();
    return provider;
  };
  const valuesOf = async (provider: RaftdbProvider): Promise<string> => {
    const results = ['a', 'b', 'c'].map((flag) => provider.resolveStringEvaluation(flag, 'default', {}));
    return (await Promise.all(results)).map(({ value }) => value).join(' ');
  };
  try {
    await store.put('flags/typo', { flags: { a: on, b: on } });
    const running = await start();
    for (const [flags, values] of [
      [{ a: on, b: typo }, 'on on default'],
      [{ a: off, b: typo, c: typo }, 'off on default'],
      [{ a: off, b: { ...typo, state: 'DISABLED' }, c: on }, 'off default on'],
    ] as const) {
      errors.length = 0;
      await store.put('flags/typo', { flags });
      await until(() => errors.length > 0);
      const started = await start();
      expect([await valuesOf(running), await valuesOf(started)]).toEqual([values, values]);
      expect(errors.filter((error) => error.includes('"b" in flags/typo is invalid'))).toHaveLength(2);
      await started.onClose();
    }
  } finally {
    await store.close();
  }
});

it('keeps users in a growing rollout, and its flags through a mistake, a deletion and an outage', async () => {
  const store = new RaftdbClient(env.RAFTDB_ENDPOINTS);
  const errors: unknown[] = [];
  const flags = OpenFeature.getClient();
  const chosen = async (): Promise<string[]> => {
    const users = Array.from({ length: 200 }, (_, number) => `user-${number}`);
    const results = await Promise.all(
      users.map((targetingKey) => flags.getBooleanValue('new-checkout', false, { targetingKey, email: 'a@b' })),
    );
    return users.filter((_, index) => results[index]);
  };
  try {
    await raftctl('config apply flags/shop flags.yaml');
    await OpenFeature.setProviderAndWait(new RaftdbProvider(store, 'flags/shop', (error) => errors.push(error)));
    const first = await chosen();
    expect(first.length).toBeGreaterThan(0);
    await raftctl('config apply flags/shop -', rolledOutTo(50));
    await until(async () => (await chosen()).length > first.length);
    const second = await chosen();
    expect(second).toEqual(expect.arrayContaining(first));
    const mishaps = [
      () => raftctl('config set flags/shop flags.new-checkout.defaultVariant none'),
      () => raftctl('del flags/shop'),
      () => cluster.node('node01').stop('SIGKILL'),
    ];
    for (const mishap of mishaps) {
      errors.length = 0;
      await mishap();
      await until(() => errors.length > 0);
      expect(await chosen()).toEqual(second);
    }
  } finally {
    await OpenFeature.close();
    await store.close();
  }
});
