import { afterEach, expect, jest, test } from '@jest/globals';
import type { Provider } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { Deferred } from '../../shared/lib/deferred.js';
import { LifecycleModule } from './lifecycle.module.js';
import { NodeLifecycle } from './node-lifecycle.js';
import { Periodic } from './periodic-task.js';
import type { PeriodicTask, TaskOptions } from './periodic-task.js';
import { TaskRunner } from './task-runner.js';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

function task(options: Partial<TaskOptions> = {}, work?: PeriodicTask['run']) {
  const run = jest.fn<PeriodicTask['run']>(work);
  @Periodic({ stage: 'member', ...options })
  class Task implements PeriodicTask {
    intervalMs: number | null = 100;
    readonly run = run;
  }
  return Object.assign(Task, { run });
}

async function application(...providers: Provider[]) {
  const app = await Test.createTestingModule({ imports: [LifecycleModule], providers }).compile();
  app.useLogger(false);
  jest.useFakeTimers({ doNotFake: ['nextTick'] });
  return { app, runner: app.get(TaskRunner), lifecycle: app.get(NodeLifecycle) };
}

function runCounts(...tasks: ReturnType<typeof task>[]): number[] {
  return tasks.map(({ run }) => run.mock.calls.length);
}

test('a provider runs at its interval from its stage on, however many tokens it has', async () => {
  const [early, late] = [task({ stage: 'listening' }), task()];
  const { runner } = await application(
    early,
    late,
    { provide: 'alias', useExisting: early },
    { provide: 'none', useValue: null },
  );
  await runner.start('listening');
  await jest.advanceTimersByTimeAsync(200);
  await runner.start('member');
  await jest.advanceTimersByTimeAsync(100);
  expect(runCounts(early, late)).toEqual([3, 1]);
});

test('tasks start in their order, and only an awaited first run holds up the next', async () => {
  const gate = new Deferred<void>();
  const last = task({ firstRun: 'awaited', order: 2 });
  const awaited = task({ firstRun: 'awaited', order: 1 }, () => gate.promise);
  const endless = task({ firstRun: 'immediate' }, () => new Deferred<void>().promise);
  const { runner } = await application(last, awaited, endless);
  const started = runner.start('member');
  await jest.advanceTimersByTimeAsync(0);
  expect(runCounts(endless, awaited, last)).toEqual([1, 1, 0]);
  gate.resolve();
  await started;
  expect(runCounts(last)).toEqual([1]);
});

test('runs of one task neither overlap nor queue up', async () => {
  const gate = new Deferred<void>();
  const slow = task({}, () => gate.promise);
  const { app, runner } = await application(slow);
  await runner.start('member');
  await jest.advanceTimersByTimeAsync(500);
  void runner.runNow(app.get(slow));
  gate.resolve();
  await jest.advanceTimersByTimeAsync(100);
  expect(runCounts(slow)).toEqual([2]);
});

test('a task can change its interval, and never runs without one', async () => {
  const [changing, off] = [task(), task({ firstRun: 'awaited' })];
  const { app, runner } = await application(changing, off);
  app.get(off).intervalMs = null;
  await runner.start('member');
  app.get(changing).intervalMs = 10;
  await jest.advanceTimersByTimeAsync(130);
  expect(runCounts(changing, off)).toEqual([4, 0]);
});

test('timers do not keep the process alive', async () => {
  const { runner } = await application(task());
  const timers = jest.spyOn(globalThis, 'setInterval');
  await runner.start('member');
  expect(timers.mock.results.map(({ value }) => (value as NodeJS.Timeout).hasRef())).toEqual([false]);
});

test('an error fails the node, which ends all tasks', async () => {
  const bug = new Error('a bug');
  const { runner, lifecycle } = await application(
    task({}, () => Promise.reject(bug)),
    task(),
  );
  await runner.start('member');
  await jest.advanceTimersByTimeAsync(100);
  expect([lifecycle.failure, jest.getTimerCount()]).toEqual([bug, 0]);
});

test('a shutdown aborts the run in progress without waiting for it, and nothing starts afterwards', async () => {
  const gate = new Deferred<void>();
  const [first, second] = [task({ firstRun: 'awaited' }, () => gate.promise), task({ firstRun: 'awaited', order: 1 })];
  const { app, runner, lifecycle } = await application(first, second);
  const started = runner.start('member');
  await app.close();
  expect(first.run.mock.lastCall?.[0].aborted).toBe(true);
  gate.reject(new Error('aborted'));
  await started;
  await runner.runNow(app.get(first));
  expect([runCounts(first, second), lifecycle.phase, jest.getTimerCount()]).toEqual([[1, 0], 'stopping', 0]);
});
