import type { CallOptions, Incremented, Writer } from '../../../../packages/client/src/index.js';
import type { Program } from './program.js';

/** Near the values that the counters take, so that a refused increment could succeed a moment later. */
const max = 3;

/** Increments the counter that all programs share: alone, in bursts that travel in batches, in transactions and under a lock. */
export function startIncrements(program: Program): void {
  const { world, client } = program;
  program.repeatUntilQuiet(1500, () => {
    void program.spawn(() => incrementSome(program, client));
    return Promise.resolve();
  });
  program.repeatUntilQuiet(8000, () =>
    client.lock('locks/counters', { ttl: '6s', waitMs: 0, signal: program.signal() }, (held) => {
      world.locks.enter(program, held);
      return incrementSome(program, held);
    }),
  );
}

async function incrementSome(program: Program, writer: Writer): Promise<void> {
  const { dice } = program.world;
  const options = { signal: program.signal(dice.chance(0.1) ? dice.scale(5, 5000) : undefined) };
  const count = dice.pick([1, 1, 1, 5]);
  await Promise.all(Array.from({ length: count }, () => program.spawn(() => increment(program, writer, options))));
}

function increment({ world }: Program, writer: Writer, options: CallOptions): Promise<void> {
  const { dice, counters } = world;
  const bound = dice.chance(0.4) ? { max } : {};
  return counters.track(dice.pick([1, 1, 2, 5, -1, -4]), async ({ key, ...amounts }) => {
    if (dice.chance(0.8)) {
      return writer.increment(key, { ...amounts, ...bound, ...options });
    }
    const { results } = await writer.txn({ then: [{ op: 'increment', key, ...amounts, ...bound }] }, options);
    return results?.[0] as Incremented;
  });
}
