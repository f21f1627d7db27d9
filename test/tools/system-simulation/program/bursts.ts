import type { CallOptions, HeldLock, PutOptions, ReadOptions } from '../../../../packages/client/src/index.js';
import type { Written } from '../../../../src/shared/protocol/answers.js';
import { trackCondition } from '../checks/condition-check.js';
import { dataPrefix } from '../checks/watch-check.js';
import type { Caller } from '../checks/write-check.js';
import type { Program } from './program.js';

/** Few, so that reads and conditions meet the writes of other programs. */
const hotKeyCount = 3;

const callsMax = 12;

/** What the calls of a burst share, so that they can travel together. */
interface Burst {
  readonly program: Program;
  readonly held: HeldLock | null;
  readonly timeoutMs: number | undefined;
  readonly level: ReadOptions['level'];
  readonly hasSignals: boolean;
}

/** Starts bursts without waiting for their calls, so that the next one meets batches on their way. */
export function startBursts(program: Program): void {
  program.repeatUntilQuiet(3000, () => {
    void program.spawn(() => burst(program, null));
    return Promise.resolve();
  });
}

/** Makes concurrent gets, puts and deletes in up to three turns. @param held - The lock under which it writes. */
export async function burst(program: Program, held: HeldLock | null): Promise<void> {
  const { dice } = program.world;
  const shared: Burst = {
    program,
    held,
    timeoutMs: dice.pick([undefined, undefined, 400, 8000]),
    level: dice.pick(['default', undefined, 'consistent', 'stale'] as const),
    hasSignals: dice.chance(0.5),
  };
  const calls: Promise<void>[] = [];
  for (let turns = dice.range(1, 3); turns > 0 && program.isRunning; turns -= 1) {
    calls.push(...Array.from({ length: dice.scale(2, callsMax) }, () => program.spawn(() => call(shared))));
    await program.sleep(dice.scale(1, 100));
  }
  await Promise.all(calls);
}

function call(shared: Burst): Promise<void> {
  const { program, held, timeoutMs, hasSignals } = shared;
  const { dice, calls } = program.world;
  const own = hasSignals ? signalOf(program) : undefined;
  const options = { timeoutMs, signal: hasSignals && held !== null && dice.chance(0.3) ? held.signal : own };
  const send = dice.pick([get, get, get, put, put, putIf, putOnce, deleteOnce]);
  return calls.track(program, options, () => send(shared, options));
}

/** Some abort as the signal of a lock does: with an error that says that nothing was changed. */
function signalOf(program: Program): AbortSignal {
  const { dice, client } = program.world;
  const ms = dice.chance(0.4) ? dice.scale(1, 3000) : undefined;
  const hasError = ms !== undefined && dice.chance(0.5);
  return program.signal(
    ms,
    hasError ? new client.RaftdbError('aborted', { code: 'LOCK_LOST', status: null }) : undefined,
  );
}

function get({ program, level }: Burst, given: CallOptions): Promise<void> {
  const { client, world, name } = program;
  const key = hotKey(program);
  const options = { ...given, level };
  return world.reads.track({ who: name, key, level }, async () =>
    world.dice.chance(0.5) ? client.get(key, options) : (await client.getItem(key, options))?.value,
  );
}

function put(shared: Burst, options: PutOptions, key = hotKey(shared.program)): Promise<void> {
  const { program, held } = shared;
  const writer = held ?? program.client;
  const { ifRevision } = options;
  return program.world.writes.track(callerOf(shared, options), (value) => {
    const send = (): Promise<Written> => writer.put(key, value, options);
    return ifRevision === undefined ? send() : trackCondition(program, { key, ifRevision }, send);
  });
}

function putIf(shared: Burst, options: CallOptions): Promise<void> {
  const { dice, epoch } = shared.program.world;
  const key = hotKey(shared.program);
  const ifRevision = dice.pick([0, '*', epoch.itemsAt(key).get(key)?.modRevision ?? 0] as const);
  return put(shared, { ...options, ifRevision }, key);
}

/** Writes a key of its own for {@link deleteOnce}. */
async function putOnce(shared: Burst, options: CallOptions): Promise<void> {
  const { program } = shared;
  const key = `${dataPrefix}once-${program.world.dice.uint32()}`;
  await put(shared, options, key);
  program.deletableKeys.push(key);
}

function deleteOnce(shared: Burst, options: CallOptions): Promise<void> {
  const { program, held } = shared;
  const { dice, writes } = program.world;
  const key = program.deletableKeys.shift();
  if (key === undefined) {
    return putOnce(shared, options);
  }
  const ifRevision = dice.pick([undefined, '*'] as const);
  const writer = held ?? program.client;
  return writes.trackDelete(callerOf(shared, options), key, () => writer.delete(key, { ...options, ifRevision }));
}

function callerOf({ program, held }: Burst, { signal, timeoutMs }: CallOptions): Caller {
  const { locks, client } = program.world;
  // The signal of a lock also aborts at `close()`, after which its work may still write.
  const isLost = (lock: HeldLock): boolean =>
    locks.hasExpired(lock) || (lock.signal.aborted && client.hasCode(lock.signal.reason, 'LOCK_LOST'));
  return { program, timeoutMs, isRevoked: () => signal?.aborted === true || (held !== null && isLost(held)) };
}

function hotKey({ world }: Program): string {
  return `${dataPrefix}${world.dice.range(1, hotKeyCount)}`;
}
