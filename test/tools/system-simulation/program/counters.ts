import { counterPrefix } from '../checks/update-check.js';
import { requireRenewals } from '../checks/renewal-check.js';
import { writesKey } from '../traffic/operations.js';
import type { Program } from './program.js';

/** Creates counters with a TTL or a lease, and increments those of all programs by `update`. */
export function startCounters(program: Program): void {
  const { world, client } = program;
  program.repeatUntilQuiet(8000, () =>
    client.put(newKey(program), 1, { ttl: `${world.dice.range(1000, 6000)}ms`, signal: program.signal() }),
  );
  program.repeatUntilQuiet(2000, () => holdCounter(program));
  program.repeatUntilQuiet(3000, async () => {
    const keys = [...world.epoch.itemsAt(counterPrefix).keys()];
    const calls = keys.length === 0 ? 0 : world.dice.range(1, 3);
    await Promise.all(
      Array.from({ length: calls }, () => program.spawn(() => increment(program, world.dice.pick(keys)))),
    );
  });
}

async function holdCounter(program: Program): Promise<void> {
  const { world, client } = program;
  const signal = program.signal();
  const lease = await client.lease(world.dice.pick(['6s', '10s']), { signal });
  requireRenewals(program, { kind: 'lease', signal: lease.signal, ttlMs: lease.ttlMs });
  await program.spawn(() => client.put(newKey(program), 1, { lease: lease.id, signal }));
  await program.sleep(world.dice.range(5000, 40_000), lease.signal);
  await lease.revoke();
}

/** An update that waits for the expiry instead of writing would make the usual function create the key again, without a lifetime. */
async function increment(program: Program, key: string): Promise<void> {
  const { world, client, transport, name } = program;
  let foundMs: number | undefined;
  const addOne = (count: number | undefined): number | undefined => {
    if (foundMs !== undefined && !transport.exchangesSince(foundMs).some(({ request }) => writesKey(request, key))) {
      world.report.violate('update', `${name} found ${key}, and read it again without an attempt to write it`);
    }
    foundMs = world.clock.nowMs;
    return count === undefined ? undefined : count + 1;
  };
  await client.update(key, addOne, { signal: program.signal() });
}

function newKey({ world }: Program): string {
  return `${counterPrefix}${world.dice.uint32()}`;
}
