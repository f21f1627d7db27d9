import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { transformFile } from '@swc/core';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { LaunchedNode } from '../../../../test/support/cluster/launched-node.js';
import { until } from '../../../../test/support/eventually.js';
import { freePorts } from '../../../../test/support/ports.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import type { Run } from '../../../../test/support/raftctl.js';
import type { JobStatus } from '../../src/index.js';
import { installPackedClient } from '../support/packed-client.js';

const seldom = '0 0 29 2 *';
const replicas = new Map<string, { readonly child: ChildProcess; readonly exit: Promise<unknown[]> }>();

let folder: string;
let nodes: LaunchedNode[];
let endpoints: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-deployments-'));
  await installPackedClient(folder);
  await symlink(resolve('node_modules/@nestjs'), join(folder, 'node_modules/@nestjs'));
  const { code } = await transformFile('packages/client/test/support/billing-app.ts', { sourceMaps: false });
  await writeFile(join(folder, 'main.mjs'), code);

  await makeCertificates({ hosts: ['localhost'], folder: join(folder, 'certs') });
  await writeFile(join(folder, 'root-token'), '0123456789abcdef'.repeat(4), { mode: 0o600 });
  const addresses = (await freePorts(6)).map((port) => `localhost:${port}`);
  endpoints = addresses.slice(0, 3).join();
  const flags = [
    ...['--bootstrap-expect', '3', '--join', endpoints],
    ...['--tls-dir', join(folder, 'certs/localhost'), '--root-token-file', join(folder, 'root-token')],
  ];
  nodes = ['node0', 'node1', 'node2'].map((id, index) => {
    const [httpAddr = '', raftAddr = ''] = [addresses[index], addresses[index + 3]];
    const files = { dataDir: join(folder, id), logFile: join(folder, `${id}.log`) };
    return new LaunchedNode({ id, httpAddr, raftAddr, joinAddr: null, flags, ...files }, { isUnderTest: true });
  });
  expect(await raftctl('status --wait 120s')).toMatchObject({ code: 0 });
  await writeFile(join(folder, 'billing-token'), (await raftctl('token create billing --write billing/')).out);
});

beforeEach(async () => {
  await writeFile(join(folder, 'events'), '');
  await rm(join(folder, 'finish'), { force: true });
});

afterEach(() => Promise.all([...replicas.keys()].map((name) => stop(name, 'SIGKILL'))));

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.stop(0)));
  await rm(folder, { recursive: true, force: true });
});

function raftctl(command: string): Promise<Run> {
  const env = { RAFTDB_ENDPOINTS: endpoints, RAFTDB_CACERT: 'certs/ca.crt', RAFTDB_TOKEN_FILE: 'root-token' };
  return endOf(startIn(folder, command.split(' '), { ...env, RAFTDB_TIMEOUT: '60s' }));
}

function launch(name: string, env: Record<string, string>) {
  const child = spawn(process.execPath, ['main.mjs'], {
    cwd: folder,
    env: { ENDPOINTS: endpoints, REPLICA: name, JOB: 'jobs/idle', CRON: seldom, ...env },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const replica = { child, exit: once(child, 'close') };
  replicas.set(name, replica);
  return replica;
}

async function start(name: string, env: Record<string, string>): Promise<void> {
  const { child, exit } = launch(name, env);
  child.stderr?.pipe(process.stderr);
  expect(await Promise.race([once(child, 'message'), exit])).toContain('started');
}

async function stop(name: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  replicas.get(name)?.child.kill(signal);
  await replicas.get(name)?.exit;
  replicas.delete(name);
}

const finish = () => writeFile(join(folder, 'finish'), '');
const lines = () => readFileSync(join(folder, 'events'), 'utf8').split('\n').slice(0, -1);
const events = (kind: string) => lines().flatMap((line) => (line.startsWith(kind) ? [line.split(' ').slice(1)] : []));

async function jobNamed(name: string): Promise<JobStatus | undefined> {
  return (JSON.parse((await raftctl(`jobs billing/${name} -o json`)).out) as JobStatus[])[0];
}

/** A daily schedule whose next occurrence is in a few seconds, once a replica has recorded it. */
async function scheduleSoon(job: string): Promise<{ env: Record<string, string>; dueAt: string }> {
  for (let leadMs = 8000; ; leadMs *= 2) {
    const due = new Date(Math.ceil((Date.now() + leadMs) / 1000) * 1000);
    const env = { JOB: job, CRON: `${due.getUTCSeconds()} ${due.getUTCMinutes()} ${due.getUTCHours()} * * *` };
    await start('old0', env);
    await until(async () => (await jobNamed(job))?.cron === env.CRON);
    const { nextDueAt, lastDueAt } = (await jobNamed(job)) ?? {};
    if ([nextDueAt, lastDueAt].includes(due.toISOString())) {
      return { env, dueAt: due.toISOString() };
    }
    // A stalled machine has started the replica after that time, and a first deployment runs nothing.
    await stop('old0');
  }
}

it('completes a run once although all replicas are replaced during it', async () => {
  const { env, dueAt } = await scheduleSoon('jobs/rolling');
  await Promise.all([start('old1', env), start('old2', env)]);
  await until(() => events('start').length === 1);
  for (const index of [0, 1, 2]) {
    await start(`new${index}`, env);
    await stop(`old${index}`);
  }
  await until(() => events('start').at(-1)?.[1]?.startsWith('new') === true);
  await finish();
  await until(async () => (await jobNamed('jobs/rolling'))?.run?.status === 'succeeded');
  expect(new Set(events('start').map(([time]) => time))).toEqual(new Set([dueAt]));
  expect(events('done')).toEqual([[dueAt, (await jobNamed('jobs/rolling'))?.run?.host]]);
  expect(await raftctl('jobs billing/jobs/rolling --check --grace 0s')).toMatchObject({ code: 0 });
});

it('catches up a run that is due while all replicas are stopped, and reports it as overdue until then', async () => {
  const { env, dueAt } = await scheduleSoon('jobs/stopped');
  await stop('old0');
  const check = () => raftctl('jobs billing/jobs/stopped --check --grace 2s');
  await until(async () => (await check()).code === 1);
  await finish();
  await Promise.all([start('new0', env), start('new1', env)]);
  await until(async () => (await check()).code === 0);
  expect(events('done')).toEqual([[dueAt, expect.stringMatching(/^new/)]]);
});

it('has types that compile without skipLibCheck', async () => {
  await writeFile(join(folder, 'typed.mts'), "export * from 'raftdb-client/nestjs';");
  const flags = ['--noEmit', '--strict', '--module', 'nodenext', '--types', 'node'];
  const args = [resolve('node_modules/typescript/lib/tsc.js'), ...flags, '--typeRoots', resolve('node_modules/@types')];
  expect(await endOf(spawn(process.execPath, [...args, 'typed.mts'], { cwd: folder }))).toMatchObject({
    code: 0,
    out: '',
  });
});

it('exits at startup with the cause if the schedule is invalid', async () => {
  const { child, exit } = launch('wrong', { CRON: '0 25 * * *' });
  let errors = '';
  child.stderr?.on('data', (chunk: Buffer) => (errors += String(chunk)));
  expect([(await exit)[0], errors]).toEqual([1, expect.stringMatching(/"jobs\/idle" cannot be scheduled.*hour: 25/)]);
});

it("keeps twenty callers in three processes to a limit of three while the store's leader is killed", async () => {
  await Promise.all(Object.entries({ a: '7', b: '7', c: '6' }).map(([name, CALLERS]) => start(name, { CALLERS })));
  const untilAllHaveEntered = async (): Promise<void> => {
    const before = events('enter').length;
    await until(() => new Set(events('enter').slice(before).flat()).size === 20);
  };
  await untilAllHaveEntered();
  const { out } = await raftctl('leader');
  const leader = nodes.find(({ plan }) => plan.id === out.trim());
  leader?.kill();
  expect(await leader?.ended).toBe('signal SIGKILL');
  await untilAllHaveEntered();
  await untilAllHaveEntered();
  await finish();
  await until(() => events('finished').length === 20);

  let inside = 0;
  const counts = lines().map((line) => (inside += Number(line.startsWith('enter')) - Number(line.startsWith('leave'))));
  expect([Math.max(...counts), inside]).toEqual([3, 0]);
});
