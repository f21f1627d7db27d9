import type { CallOptions, HeldLock, Writer } from '../../../../packages/client/src/index.js';
import { dataPrefix } from '../checks/watch-check.js';
import { burst } from './bursts.js';
import type { Program } from './program.js';

export const keyCount = 16;

export const electionLock = 'locks/leader';

/** Starts the tasks that write: with and without a lock, and as the leader. */
export function startWriting(program: Program): void {
  const { world } = program;
  const { dice } = world;
  program.repeat(4000, async () => {
    // A burst puts several events into one read of a watch.
    const count = world.isQuiet ? 0 : dice.pick([1, 1, 1, 4]);
    await Promise.all(Array.from({ length: count }, () => program.spawn(() => writeAlone(program))));
  });
  program.repeatUntilQuiet(8000, () => useLock(program));
  program.repeat(2000, () => campaign(program));
}

/** One write of a unique value, in any of its forms. */
export function write(program: Program, writer: Writer, options: CallOptions = {}): Promise<void> {
  const { dice, writes } = program.world;
  const key = `${dataPrefix}${dice.scale(1, keyCount)}`;
  const caller = { program, timeoutMs: options.timeoutMs, isRevoked: () => options.signal?.aborted === true };
  return writes.track(caller, (value) =>
    dice.pick([
      () => writer.put(key, value, options),
      () => writer.put(key, value, options),
      () => writer.putMany({ [key]: value, [`${dataPrefix}extra`]: key }, options),
      () => writer.txn({ then: [{ op: 'put', key, value }] }, options),
    ])(),
  );
}

async function writeAlone(program: Program): Promise<void> {
  const { world, client } = program;
  const { dice } = world;
  const options = {
    signal: program.signal(dice.chance(0.1) ? dice.scale(5, 5000) : undefined),
    timeoutMs: dice.chance(0.2) ? dice.scale(100, 30_000) : undefined,
  };
  const key = `${dataPrefix}${dice.range(1, keyCount)}`;
  const caller = { program, timeoutMs: options.timeoutMs };
  await dice.pick([
    () => client.delete(key, options),
    () => world.writes.track(caller, (value) => client.put(key, value, { ...options, ifMissing: true })),
    ...Array.from({ length: 5 }, () => () => write(program, client, options)),
  ])();
}

async function useLock(program: Program): Promise<void> {
  const { dice, locks } = program.world;
  const options = {
    ttl: dice.pick(['3s', '6s', '12s']),
    waitMs: dice.pick([0, 3000, undefined]),
    signal: program.signal(dice.chance(0.2) ? dice.scale(10, 10_000) : undefined),
  };
  await program.client.lock('locks/mutex', options, async (held) => {
    program.noteDelivery('a lock', options.signal);
    locks.enter(program, held);
    for (let steps = dice.range(0, 3); steps > 0 && !held.signal.aborted; steps -= 1) {
      await writeAsHolder(program, held);
      await program.sleep(dice.scale(10, 5000), held.signal);
    }
  });
}

/** Campaigns again only after the rejections that `elect` documents. */
async function campaign(program: Program): Promise<void> {
  const { world, client, name } = program;
  const { dice } = world;
  const signal = program.signal(dice.chance(0.3) ? dice.range(5000, 60_000) : undefined);
  const progress = { hasWorked: false };
  const options = {
    ttl: dice.pick(['6s', '12s']),
    value: name,
    signal,
    onWait: () => (progress.hasWorked = true),
    onError: () => {
      program.noteDelivery('an error of an election', signal);
    },
  };
  try {
    await client.elect(electionLock, options, async (held) => {
      progress.hasWorked = true;
      program.noteDelivery('the leadership', signal);
      world.locks.enter(program, held);
      while (!held.signal.aborted) {
        if (!world.isQuiet) {
          await writeAsHolder(program, held);
        }
        await program.sleep(dice.range(100, 6000), held.signal);
      }
    });
  } catch (error) {
    if (progress.hasWorked) {
      requireRefusal(program, 'election', error);
    }
    throw error;
  }
}

function writeAsHolder(program: Program, held: HeldLock): Promise<void> {
  const { dice, workload } = program.world;
  if (workload !== 'single' && dice.chance(0.6)) {
    return burst(program, held);
  }
  return dice.pick([
    () => write(program, held),
    () => write(program, held),
    () => write(program, held, { signal: held.signal }),
    () => write(program, program.client, { signal: held.signal }),
  ])();
}

/** Background work that has begun may end only because its token lacks a permission. */
export function requireRefusal(program: Program, what: string, error: unknown): void {
  if (program.isRunning && !program.world.client.hasCode(error, 'FORBIDDEN')) {
    program.world.report.violate('recovery', `the ${what} of ${program.name} ended with ${String(error)}`);
  }
}
