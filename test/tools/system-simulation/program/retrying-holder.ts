import type { Lock } from '../../../../src/shared/protocol/answers.js';
import { dataPrefix } from '../checks/watch-check.js';
import type { Program } from './program.js';

const ttlMs = 6000;

/** Attaches a key to the lease of a lock, and prolongs that lease by repeating the lock request instead of by keepalives. */
export function startRetryingHolder(program: Program): void {
  program.repeatUntilQuiet(2000, () => hold(program));
}

async function hold(program: Program): Promise<void> {
  const { world, client } = program;
  const id = String(world.dice.uint32());
  const signal = program.signal();
  const acquire = (): Promise<Lock> =>
    client.request('POST', `/lock/locks/retried/${id}`, { body: { ttl: `${ttlMs}ms` }, idempotencyKey: id, signal });
  const { lease } = await acquire();
  await client.put(`${dataPrefix}retried/${id}`, 1, { lease, signal });
  for (let count = 10; count > 0 && program.isRunning && !world.isQuiet; count -= 1) {
    await program.sleep(ttlMs / 3);
    await acquire();
  }
}
