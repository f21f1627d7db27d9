import type { Lock } from '../../../../src/shared/protocol/answers.js';
import { fencedKey } from '../checks/store/lock-model.js';
import type { Program } from './program.js';

const lock = 'locks/careless';

const ttlMs = 3000;

/** Holds a lock by raw requests, and uses its fence and lease after their end. The client's own locks would send nothing by then. */
export function startCarelessHolder(program: Program): void {
  program.repeatUntilQuiet(4000, () => hold(program));
}

async function hold(program: Program): Promise<void> {
  const { world, client } = program;
  const { dice } = world;
  const signal = program.signal();
  const body = { ttl: `${ttlMs}ms` };
  const { fence, lease } = await client.request<Lock>('POST', `/lock/${lock}?wait=800ms`, { body, signal });
  const value = { lock, fence };
  const put = (): Promise<unknown> =>
    client.request('PUT', `/key/${fencedKey}?lock=${lock}&fence=${fence}`, { body: value, signal });
  const steps: (() => Promise<unknown>)[] = [
    put,
    put,
    () => client.txn({ if: [value], then: [{ op: 'put', key: fencedKey, value }] }, { signal }),
    () => client.request('POST', `/lease/${lease}/keepalive`, { signal }),
    () => client.request('DELETE', `/lock/${lock}?fence=${fence}`, { signal }),
  ];
  for (let count = dice.range(0, 5); count > 0 && program.isRunning && !world.isQuiet; count -= 1) {
    await program.sleep(dice.range(1, ttlMs));
    await program.spawn(dice.pick(steps));
  }
}
