import type { HeldLock, JobRun } from '../../../../packages/client/src/index.js';
import { onAbort } from '../../../../packages/client/src/lifetime/signals.js';
import { attemptsMax } from '../checks/job-check.js';
import type { World } from '../world.js';
import type { Program } from './program.js';
import { drawThrown } from './thrown-values.js';

/** The schedules of a run, which all its programs share. */
const schedulesOf = new WeakMap<World, Readonly<Record<string, string>>>();

/** Schedules a frequent job, and a daily one that is due once during the faults. Now and then it requests a manual run. */
export function startScheduledJobs(program: Program): void {
  const { world, client, process } = program;
  const { dice, jobs } = world;
  const due = new Date(process.dateMs() + dice.range(8000, 50_000));
  const schedules = schedulesOf.get(world) ?? {
    'locks/frequent': '*/20 * * * * *',
    'locks/daily': `${due.getUTCSeconds()} ${due.getUTCMinutes()} ${due.getUTCHours()} * * *`,
  };
  schedulesOf.set(world, schedules);
  for (const [name, cron] of Object.entries(schedules)) {
    const signal = program.signal();
    const thrown = new Set<unknown>();
    const onError = (error: unknown): void => {
      if (!(thrown.has(error) || error instanceof world.client.RaftdbError)) {
        world.report.crash(error);
      }
    };
    const ttl = dice.pick(['6s', '12s']);
    const options = { cron, timeZone: 'UTC', attempts: attemptsMax, retryMs: 2000, ttl, value: program.name };
    void program.spawn(async () => {
      await client.schedule(name, { ...options, signal, onError }, (held, run) =>
        work(program, held, run).catch((error: unknown) => {
          thrown.add(error);
          throw error;
        }),
      );
      if (program.isRunning) {
        world.report.violate('recovery', `the job ${name} of ${program.name} has ended`);
      }
      jobs.requireOutcomes(program, name, true);
    });
    program.repeatUntilQuiet(60_000, () => world.client.triggerJob(client, name, { signal }));
    program.finalChecks.add(() => {
      jobs.requireOutcomes(program, name, false);
      jobs.requireCurrent(program, name);
    });
  }
}

async function work(program: Program, held: HeldLock, run: JobRun): Promise<void> {
  const { world } = program;
  const { dice } = world;
  program.noteDelivery('a run of a job');
  world.locks.enter(program, held);
  const end = world.jobs.begin(program, held, run);
  // Unlike `program.sleep`, this goes on until the client tells it of the shutdown.
  await new Promise<void>((resolve) => {
    program.process.after(dice.range(10, world.isQuiet ? 1000 : 8000), resolve);
    onAbort(held.signal, resolve);
  });
  // Some work completes its last step during a shutdown.
  if (held.signal.aborted && dice.chance(0.8)) {
    end('interrupted');
    held.signal.throwIfAborted();
  }
  if (!world.isQuiet && !held.signal.aborted && dice.chance(0.25)) {
    end('retrying', 'failed');
    throw drawThrown(dice);
  }
  end('succeeded');
  program.onJobDone?.();
}
