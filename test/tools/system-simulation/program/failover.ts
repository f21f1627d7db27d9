import type { HeldLock } from '../../../../packages/client/src/index.js';
import { servicePrefix } from '../checks/discovery-check.js';
import { expiring, pulsePrefix } from '../checks/progress-check.js';
import { tokenNames } from '../traffic/tokens.js';
import type { World } from '../world.js';
import type { Program } from './program.js';
import { electionLock, write } from './writing.js';

/** Locks and registrations with this TTL survive the failure of a minority. */
const ttl = '10s';

/** Starts the tasks whose progress is checked. */
export function startFailover(program: Program): void {
  const { world, client, name } = program;
  const signal = program.signal();
  startCalls(program);
  keep(program, 'views', () => openViews(program));
  keep(program, 'registration', () => client.register(servicePrefix, 0, { id: `${name}.0`, ttl, signal }));
  keep(program, 'election', () =>
    client.elect(electionLock, { ttl, signal }, (held) => hold(program, held, 3_600_000)),
  );
  if (world.programs.length === tokenNames.length) {
    world.programs.forEach((each, index) => {
      takeTurns(world, [each, world.programs.at(index - 1) ?? program]);
    });
  }
}

/** A busy client finds a failed node by its calls, so some programs make few. */
function startCalls(program: Program): void {
  const { world, client, process, name } = program;
  const { dice, progress, reads } = world;
  const pauseMsMax = dice.pick([1000, 4000, 20_000]);
  const repeat = (what: string, send: () => Promise<unknown>): void => {
    program.repeatUntilQuiet(pauseMsMax, () => progress.call(program, `${what} of ${name}`, send));
  };
  const key = pulsePrefix + name;
  let count = 0;
  repeat('a put', () => client.put(key, (count += 1)));
  repeat('a write', () =>
    dice.chance(0.5)
      ? write(program, client)
      : client.put(expiring.prefix + process.uniqueId(), 0, { ttl: `${expiring.ttlMs}ms` }),
  );
  repeat('a read', () => {
    const level = dice.pick(['default', undefined] as const);
    return reads.track({ who: name, key, level }, () => client.get(key, { level }));
  });
}

/** Runs a task that must not fail. */
function keep(program: Program, what: string, task: () => Promise<unknown>): void {
  void program.spawn(() =>
    task().catch((error: unknown) => {
      program.world.progress.fail(`the ${what} of ${program.name} ended with ${String(error)}`);
    }),
  );
}

async function openViews(program: Program): Promise<void> {
  const { world, client, name } = program;
  const { progress, report } = world;
  const options = { signal: program.signal(), onError: report.count.bind(report, 'viewInterrupted') };
  class Config extends world.client.LiveConfig<Record<string, unknown>> {}
  const copy = await client.cached(pulsePrefix, options);
  const discovery = await client.discover(pulsePrefix, options);
  const config = await Config.provide({ prefix: pulsePrefix }).useFactory(client);
  const views = [
    ['copy', copy, () => [...copy.keys()].map((key) => copy.get(key))],
    ['discovery', discovery, () => discovery.instances.map(({ value }) => value)],
    ['configuration', config, () => Object.values(config.values)],
  ] as const;
  for (const [what, view, values] of views) {
    progress.follow(`the ${what} of ${name}`, values, () => view.status.state === 'active');
  }
  await program.untilEnding();
  config.onApplicationShutdown();
}

/** Two programs pass a lock back and forth. It never has a second waiter, whose success would hide that the first is stuck. */
function takeTurns(world: World, pair: readonly [Program, Program]): void {
  const name = `locks/${pair[0].name}`;
  const isBalanced = pair.some((program) => program.isBalanced);
  let endHandover: (() => void) | undefined;
  const acquire = (program: Program, next: Program): void => {
    const work = async (held: HeldLock): Promise<void> => {
      endHandover?.();
      if (!world.isQuiet) {
        next.process.post(acquire.bind(undefined, next, program));
        await hold(program, held, world.dice.range(500, 12_000));
        endHandover = world.progress.begin('handover', `the wait of ${next.name} for ${name}`, { isBalanced });
      }
    };
    keep(program, 'lock', () => program.client.lock(name, { ttl, signal: program.signal() }, work));
  };
  acquire(...pair);
}

async function hold(program: Program, held: HeldLock, ms: number): Promise<void> {
  const { locks, progress } = program.world;
  locks.enter(program, held);
  await program.sleep(ms, held.signal);
  // The scenario deposes the leader at its end.
  if (held.signal.aborted && locks.targetedKeys.size === 0) {
    progress.fail(`${program.name} lost ${held.name}: ${String(held.signal.reason)}`);
  }
}
