import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { periodMs } from '../checks/period-check.js';
import { dataPrefix } from '../checks/watch-check.js';
import type { Program } from './program.js';
import { write } from './writing.js';

interface Jobs {
  /** When the latest call was made that has returned without running. */
  skippedMs: number;
  /** @returns Undefined if it did not run. */
  report(): Promise<JobRun | undefined>;
}

/** When the work began, and what {@link Jobs.skippedMs} was then. */
type JobRun = Readonly<Record<'startedMs' | 'skippedMs', number>>;

/** Stands in for the explorer of `@nestjs/schedule`, through which the client marks scheduled calls. */
class Scheduler {
  lookupSchedulers(jobs: Jobs, name: 'report'): Promise<JobRun | undefined> {
    return jobs[name]();
  }
}

/** Calls a method with `oncePer` in each period, in a Nest application or on an instance with an attached client. */
export function startJobs(program: Program): void {
  const { world, client } = program;
  const type = decoratedClass(program);
  if (world.dice.chance(0.3)) {
    schedule(program, world.client.attachClient(new type(), client), new Scheduler());
    return;
  }
  const application = createApplication(program, type);
  program.application = application;
  void program.spawn(async () => {
    const started = await application;
    schedule(program, started.get(type), started.get(Scheduler));
  });
}

function schedule(program: Program, jobs: Jobs, scheduler: Scheduler): void {
  const { world, process, name } = program;
  const call = async (): Promise<void> => {
    const calledMs = world.clock.nowMs;
    const result = await (world.dice.chance(0.7) ? scheduler.lookupSchedulers(jobs, 'report') : jobs.report());
    if (result !== undefined) {
      program.unconfirmedRunCount -= 1;
      // A call that waits for the end of an outage takes the place of the later ones.
      world.periods.noteSuccess(name, { dueMs: Math.max(calledMs, result.skippedMs), startedMs: result.startedMs });
    } else {
      jobs.skippedMs = Math.max(jobs.skippedMs, calledMs);
      world.report.count('periodSkipped');
    }
  };
  program.repeat(1, async () => {
    await program.sleep(periodMs - (process.dateMs() % periodMs) + world.dice.range(300, 600));
    if (program.isRunning && !world.isQuiet) {
      void program.spawn(call);
    }
  });
}

/** The decorators are applied by hand, because they belong to the bundle of this run. */
function decoratedClass(program: Program): new () => Jobs {
  const { clock, dice, locks, client } = program.world;
  class Reports implements Jobs {
    skippedMs = 0;

    async report(): Promise<JobRun> {
      const run = { startedMs: clock.nowMs, skippedMs: this.skippedMs };
      const held = client.heldLock();
      locks.enter(program, held);
      await program.sleep(dice.scale(10, 4000), held.signal);
      held.signal.throwIfAborted();
      if (dice.chance(0.5)) {
        await write(program, held);
      }
      program.unconfirmedRunCount += 1;
      program.onJobDone?.();
      return run;
    }

    async onChange(): Promise<void> {
      program.noteDelivery('a change for @OnKeyChange');
      await program.sleep(dice.range(1, 200));
    }
  }
  const decorate = (key: keyof Reports, ...decorators: unknown[]): void => {
    const descriptor = Object.getOwnPropertyDescriptor(Reports.prototype, key);
    const decorated = Reflect.decorate(decorators as MethodDecorator[], Reports.prototype, key, descriptor);
    Object.defineProperty(Reports.prototype, key, decorated);
  };
  const scheduled: MethodDecorator = (_target, _key, { value }) => {
    Reflect.defineMetadata('SCHEDULER_TYPE', 'cron', value as object);
  };
  decorate('report', scheduled, client.WithLock('locks/job', { ttl: '6s', oncePer: `${periodMs}ms` }));
  decorate('onChange', client.OnKeyChange(dataPrefix));
  return Reports;
}

function createApplication(
  program: Program,
  type: new () => Jobs,
): ReturnType<typeof NestFactory.createApplicationContext> {
  const { RaftdbModule, RaftdbClient } = program.world.client;
  const raftdb = RaftdbModule.forRoot('127.0.0.1');
  const withClient = [...(raftdb.providers ?? []), { provide: RaftdbClient, useValue: program.client }];
  const root = { module: Root, imports: [{ ...raftdb, providers: withClient }], providers: [Scheduler, type] };
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest reads a plain object
  return NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
}

@Module({})
class Root {}
