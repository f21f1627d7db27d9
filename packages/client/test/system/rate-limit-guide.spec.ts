import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { patientRequests, ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { blocksOf } from '../../../../test/support/documented-commands.js';
import { nestCompilerOptions } from '../support/nest-compiler-options.js';

const [module = '', creation = ''] = blocksOf('docs/guides/patterns.md', { language: 'ts', heading: 'A rate limit' });

/** The test is the load balancer. */
const main = `import { Controller, Get, Module, UseGuards } from '@nestjs/common';
  import { NestFactory } from '@nestjs/core';
  import { FastifyAdapter } from '@nestjs/platform-fastify';
  import { Throttle, ThrottlerGuard } from '@nestjs/throttler';
  import { RaftdbModule } from 'raftdb-client/nestjs';
  import { RateLimitModule } from './rate-limit.js';
  @Controller() @UseGuards(ThrottlerGuard) class Pages {
    @Get('search') search() {}
    @Get('sign-in') signIn() {}
    @Get('paid') @Throttle({ default: { limit: 100, blockDuration: 7_200_000 } }) paid() {}
  }
  const store = RaftdbModule.forRoot({ endpoints: process.argv.slice(2), timeoutMs: 120_000 });
  @Module({ imports: [store, RateLimitModule], controllers: [Pages] }) class AppModule {}
  ${creation.replace('10.0.0.0/24', '127.0.0.1')}
  await app.listen(0, '127.0.0.1');
  console.log(await app.getUrl());`;

let folder: string;
let cluster: ProcessCluster;
let urls: string[];
const replicas: ChildProcess[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-rate-limit-'));
  await symlink(resolve('node_modules'), join(folder, 'node_modules'));
  await writeFile(join(folder, 'package.json'), '{"type": "module"}');
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: nestCompilerOptions }));
  // The window must outlast a stall of the machine.
  await writeFile(join(folder, 'rate-limit.ts'), module.replace('60_000', '3_600_000'));
  await writeFile(join(folder, 'main.ts'), main);
  const compiled = promisify(execFile)(process.execPath, ['node_modules/typescript/lib/tsc.js'], { cwd: folder });
  expect(await compiled.catch((error: unknown) => error)).toMatchObject({ stdout: '' });
  cluster = await ProcessCluster.start(3, patientRequests);
  urls = await Promise.all([startReplica(), startReplica()]);
});

afterAll(async () => {
  const running = replicas.filter((replica) => replica.kill('SIGKILL'));
  await Promise.all(running.map((replica) => once(replica, 'exit')));
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

async function startReplica(): Promise<string> {
  const args = ['main.js', ...cluster.nodes.map(({ url }) => url)];
  const replica = spawn(process.execPath, args, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  replicas.push(replica);
  for await (const line of createInterface(replica.stdout)) {
    if (line.startsWith('http://')) {
      replica.stdout.resume();
      return line;
    }
  }
  throw new Error('The replica has exited.');
}

async function visit(route: string, address: string, replica: number): Promise<Response> {
  const response = await fetch(`${urls[replica % 2]}/${route}`, { headers: { 'x-forwarded-for': address } });
  await response.arrayBuffer();
  return response;
}

/** Sends concurrent requests to both replicas, and counts the responses by their status. */
async function burst(count: number, route: string, addressOf: (index: number) => string): Promise<object> {
  const responses = await Promise.all(
    Array.from({ length: count }, (_, index) => visit(route, addressOf(index), index)),
  );
  return tally(responses);
}

function tally(responses: readonly Response[]): object {
  const groups = Map.groupBy(responses, ({ status }) => status);
  return Object.fromEntries([...groups].map(([status, { length }]) => [status, length]));
}

it('searches do not use up the sign-ins', async () => {
  expect(await burst(7, 'search', () => '192.0.2.1')).toEqual({ 200: 5, 429: 2 });
  expect(await burst(7, 'sign-in', () => '192.0.2.1')).toEqual({ 200: 5, 429: 2 });
});

it('visitors behind a load balancer each have a limit', async () => {
  expect(await burst(30, 'sign-in', (index) => `198.51.100.${index}`)).toEqual({ 200: 30 });
});

it('a visitor gains nothing from a forged address', async () => {
  expect(await burst(30, 'sign-in', (index) => `203.0.113.${index}, 192.0.2.2`)).toEqual({ 200: 5, 429: 25 });
});

it('the addresses of one IPv6 /64 share a limit', async () => {
  expect(await burst(30, 'sign-in', (index) => `2001:db8:0:1:${index}::1`)).toEqual({ 200: 5, 429: 25 });
  expect(await burst(1, 'sign-in', () => '2001:db8:0:2::1')).toEqual({ 200: 1 });
});

it('the limit is exact across a failover, and Retry-After is what is left of the block', async () => {
  const { leader } = await cluster.roles(cluster.node('node01'));
  const responses: Response[] = [];
  let killed: Promise<unknown> | undefined;
  const visitor = async (replica: number): Promise<void> => {
    for (let call = 0; call < 15; call += 1) {
      if (responses.push(await visit('paid', '192.0.2.3', replica)) === 30) {
        killed = leader.stop('SIGKILL');
      }
    }
  };
  await Promise.all(Array.from({ length: 10 }, (_, index) => visitor(index)));
  expect(tally(responses)).toEqual({ 200: 100, 429: 50 });
  const remaining = responses.flatMap(({ headers }) => headers.get('x-ratelimit-remaining') ?? []);
  expect(new Set(remaining).size).toBe(100);

  await killed;
  const waitSeconds = Number((await visit('paid', '192.0.2.3', 0)).headers.get('retry-after'));
  expect(waitSeconds).toBeGreaterThan(6600);
  expect(waitSeconds).toBeLessThanOrEqual(7200);
});
