import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { listJobs, RaftdbClient, triggerJob } from 'raftdb-client';
import { until } from '../../../support/eventually.js';
import { clientTargets, expectFields, ProgramNode } from '../../../support/released/program-node.js';

const node = new ProgramNode();

const leapDay = { cron: '0 2 29 2 *', timeZone: 'UTC' };

it('the API reports the time and the warnings of the nodes', async () => {
  expectFields(await node.request('GET', '/cluster/warnings'), { status: 200, warnings: [], unchecked: [] });
  expectFields(await node.request('GET', '/status'), { time: expect.stringMatching(/^\d{4}-.*Z$/), warnings: [] });
});

it('the client retries a failed run of a job, and records its outcome', () =>
  node.withClient('a node', async (store) => {
    const errors: unknown[] = [];
    const options = {
      ...leapDay,
      attempts: 2,
      retryMs: 1,
      value: 'one',
      onError: (error: unknown) => errors.push(error),
    };
    void store.schedule('retried/report', options, (_held, { attempt }) => {
      throw new Error(`attempt ${attempt}`);
    });
    expect(await triggerJob(store, 'retried/unknown')).toBe(false);
    await until(() => triggerJob(store, 'retried/report'));
    await until(async () => (await listJobs(store, 'retried/'))[0]?.run?.status === 'failed');

    const [job] = await listJobs(store, 'retried/');
    expectFields(job, { name: 'retried/report', ...leapDay, triggered: false, overdue: false });
    expectFields(job?.run, { attempt: 2, manual: true, host: 'one', error: expect.stringContaining('attempt 2') });
    expect(errors).toMatchObject([{ message: 'attempt 1' }, { message: 'attempt 2' }]);
  }));

it.each(clientTargets)('a semaphore on %s admits callers up to its limit', (target) =>
  node.withClient(target, async (store) => {
    const enter = <Result>(work: () => Result) => store.semaphore('permits/export', { limit: 2, waitMs: 0 }, work);
    await expect(enter(() => enter(() => enter(() => 'third')))).rejects.toMatchObject({ code: 'LOCKED' });
    expect(await enter(() => enter(() => 'second'))).toBe('second');
  }),
);

it('discovery can start while no node is reachable', async () => {
  const store = new RaftdbClient({ endpoints: '127.0.0.1:1', timeoutMs: 200 });
  try {
    const discovery = await store.discover('services/shop', { whenUnreachable: 'empty', onError: () => undefined });
    expect(discovery.instances).toEqual([]);
  } finally {
    await store.close();
  }
});

// In a process of its own, because Jest's `require` cannot load Nest, which is an ES module.
it('the Nest integration runs a method with @Job', async () => {
  const script = `
    import { Injectable, Module } from '@nestjs/common';
    import { NestFactory } from '@nestjs/core';
    import { Job, RaftdbModule } from 'raftdb-client/nestjs';
    let report;
    const reported = new Promise((resolve) => (report = resolve));
    class Reports {
      async run(held, { attempt, manual }) {
        await held.put('nest/last', { attempt, manual });
        report();
      }
    }
    const method = Object.getOwnPropertyDescriptor(Reports.prototype, 'run');
    Job('nest/report', { cron: '* * * * * *', timeZone: 'UTC' })(Reports.prototype, 'run', method);
    Injectable()(Reports);
    class App {}
    Module({ imports: [RaftdbModule.forRoot(${JSON.stringify(node.url)})], providers: [Reports] })(App);
    const app = await NestFactory.createApplicationContext(App, { logger: false });
    await reported;
    await app.close();
  `;
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
  expectFields(await node.request('GET', '/key/nest/last'), { 'nest/last': { attempt: 1, manual: false } });
});

it('raftctl lists, checks and starts jobs', () =>
  node.withClient('a node', async (store) => {
    expectFields(await node.raftctl('jobs', '--check'), { code: 3 });
    const runs: unknown[] = [];
    void store.schedule('jobs/report', leapDay, (_held, run) => runs.push(run));
    await until(async () => (await listJobs(store)).length > 0);

    const listed = await node.raftctl('jobs', '--check', '--grace', '2h', '-o', 'json');
    expectFields(listed, { code: 0 });
    expect(JSON.parse(listed.out)).toMatchObject([{ name: 'jobs/report', ...leapDay, overdue: false }]);
    expectFields(await node.raftctl('jobs', 'run', 'jobs/report'), { code: 0 });
    await until(() => runs.length > 0);
    expect(runs).toMatchObject([{ attempt: 1, manual: true }]);

    await store.put('jobs/damaged/job', 'no record');
    expectFields(await node.raftctl('jobs', '--check'), { code: 1 });
  }));
