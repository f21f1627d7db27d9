import { dataPrefix } from '../checks/watch-check.js';
import type { Watched } from '../checks/watch-check.js';
import type { World } from '../world.js';
import type { Program } from './program.js';
import { watch } from './reading.js';

const vaultPrefix = `${dataPrefix}vault/`;

/** The operator erases only these. The first is a prefix of a key that is kept, and the last is never written. */
export const secretKeys = ['a/1', 'a/2', 'b/1', 'b/unused'].map((name) => vaultPrefix + name);

export const vaultKeys = ['a/1', 'a/10', 'a/2', 'b/0', 'b/1', 'c/1', 'c/2'].map((name) => vaultPrefix + name);

export const vaultPrefixes = ['', '', 'a/', 'b/', 'c/'].map((name) => vaultPrefix + name);

/** Writes and watches a few keys, of which the operator erases some again and again. */
export function startVault(program: Program): void {
  program.repeatUntilQuiet(800, () => write(program));
  for (const ms of [2000, 10_000, 60_000]) {
    program.repeat(2000, () => watch(program, drawWatched(program.world), program.signal(ms)));
  }
}

/** Mostly a recent one. */
export function drawRevision({ dice, epoch }: World): number {
  return epoch.log.at(-dice.scale(1, epoch.log.length + 1))?.revision ?? 0;
}

/** The store remembers the results of a transaction, and with them the values that it has read. */
function write(program: Program): Promise<unknown> {
  const { client, world } = program;
  const { dice, writes } = world;
  const [key, options] = [dice.pick(vaultKeys), { signal: program.signal() }];
  if (dice.chance(0.2)) {
    return client.delete(key, options);
  }
  const read = dice.pick([{ op: 'get', key } as const, { op: 'list', prefix: dice.pick(vaultPrefixes) } as const]);
  return writes.track({ program, timeoutMs: undefined }, (value) =>
    dice.chance(0.7)
      ? client.put(key, value, options)
      : client.txn({ then: [read, { op: 'put', key, value }] }, options),
  );
}

function drawWatched(world: World): Watched {
  const { dice } = world;
  return {
    ...(dice.chance(0.5) ? { keys: dice.pick(vaultKeys) } : { prefixes: dice.pick(vaultPrefixes) }),
    previous: dice.chance(0.5),
    since: dice.chance(0.7) ? drawRevision(world) : undefined,
  };
}
