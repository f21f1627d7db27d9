import { isDeepStrictEqual } from 'node:util';
import { dataPrefix } from '../checks/watch-check.js';
import type { Program } from './program.js';

/** Writes to one key without awaiting the calls, and requires that they apply in order if all succeed. */
export function startSeries(program: Program): void {
  program.repeatUntilQuiet(8000, () => Promise.all([1, 2].map(() => program.spawn(() => writeSeries(program)))));
}

async function writeSeries(program: Program): Promise<void> {
  const { world, name } = program;
  const { dice, clock, report } = world;
  const key = `${dataPrefix}series/${dice.uint32()}/key`;
  const startedMs = clock.nowMs;
  // Null is a delete. Each one follows a put, so every call changes the store.
  const called = [1, 2, 3].flatMap((value) => (value === 3 || dice.chance(0.3) ? [value, null] : [value]));
  const calls: Promise<void>[] = [];
  let successes = 0;
  for (const value of called) {
    calls.push(program.spawn(() => write(program, key, value).then(() => (successes += 1))));
    if (dice.chance(0.3)) {
      await program.sleep(dice.scale(1, 50));
    }
  }
  await Promise.all(calls);
  if (successes < called.length || world.resetMs >= startedMs) {
    return;
  }
  const changes = world.epoch.log.flatMap((revision) => revision.changes).filter((change) => change.key === key);
  const applied = changes.map((change) => (change.type === 'put' ? change.value : null));
  report.count('orderCompared');
  if (!isDeepStrictEqual(applied, called)) {
    report.violate(
      'write-order',
      `${name} wrote ${JSON.stringify(called)} to ${key}, which got ${JSON.stringify(applied)}`,
    );
  }
}

/** Most calls can share a batch. The others differ in their options or their route. */
function write(program: Program, key: string, value: number | null): Promise<unknown> {
  const { world, client } = program;
  const options = world.dice.pick([{}, {}, {}, { timeoutMs: 8000 }, { signal: program.signal() }]);
  if (world.dice.chance(0.8)) {
    return value === null ? client.delete(key, options) : client.put(key, value, options);
  }
  if (world.dice.chance(0.5)) {
    return value === null
      ? client.deletePrefix(key, { ...options, literal: true })
      : client.putMany({ [key]: value }, options);
  }
  return client.txn({ then: [value === null ? { op: 'delete', key } : { op: 'put', key, value }] }, options);
}
