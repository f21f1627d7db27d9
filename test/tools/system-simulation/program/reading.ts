import type { CachedKeys } from '../../../../packages/client/src/index.js';
import { dataPrefix, sameItems, WatchCheck } from '../checks/watch-check.js';
import type { Watched } from '../checks/watch-check.js';
import type { Program } from './program.js';
import { electionLock, requireRefusal } from './writing.js';

/** Starts the tasks that read: a watch, a copy, the leader, and listings. */
export function startReading(program: Program): void {
  program.repeat(3000, () => watch(program, { prefixes: dataPrefix }, signalOf(program)));
  program.repeat(3000, () => keepCopy(program));
  program.repeat(3000, () => followLeader(program));
  program.repeat(30_000, () => list(program));
}

export async function watch(program: Program, watched: Watched, signal: AbortSignal): Promise<void> {
  const { world, client } = program;
  const { dice } = world;
  const check = new WatchCheck(program, watched);
  const options = {
    ...watched,
    initial: watched.since === undefined && dice.chance(0.5),
    progress: dice.chance(0.5),
    signal,
    onError: () => {
      program.noteDelivery('an error of a watch', signal);
    },
  };
  await follow(program, 'watch', {
    events: client.watch(options),
    signal,
    take: check.take.bind(check),
    finalCheck: check.requireCaughtUp.bind(check),
  });
}

async function followLeader(program: Program): Promise<void> {
  const { world, client, name } = program;
  const signal = signalOf(program);
  const onError = (): void => {
    program.noteDelivery('an error of followHolder', signal);
  };
  let leader: unknown;
  await follow(program, 'followHolder', {
    events: client.followHolder(electionLock, { signal, onError }),
    signal,
    take: (holder) => (leader = holder?.value),
    finalCheck: () => {
      const [held] = world.epoch.itemsAt(`${electionLock}/`).values();
      if (leader !== held?.value) {
        world.report.violate('copy', `${name} takes ${String(leader)} for the leader, not ${String(held?.value)}`);
      }
    },
  });
}

interface Subscription<Event> {
  readonly events: AsyncIterable<Event>;
  readonly signal: AbortSignal;
  readonly take: (event: Event) => void;
  readonly finalCheck: () => void;
}

/** Handles events slowly, so that further ones are buffered when the signal aborts. */
async function follow<Event>(program: Program, what: string, subscription: Subscription<Event>): Promise<void> {
  const { dice, report } = program.world;
  const { events, signal, take, finalCheck } = subscription;
  const handlingMsMax = dice.pick([2, 300, 2000]);
  let hasWorked = false;
  program.finalChecks.add(finalCheck);
  try {
    for await (const event of events) {
      program.noteDelivery(`an event of ${what}`, signal);
      hasWorked = true;
      take(event);
      await program.sleep(program.world.phase === 'faults' ? dice.range(1, handlingMsMax) : 1);
      if (signal.aborted || program.isClosing) {
        report.count('abortDuringDelivery');
      }
    }
  } catch (error) {
    const isNeverAdmitted = !hasWorked && program.world.client.hasCode(error, 'UNAUTHENTICATED');
    if (!signal.aborted && !isNeverAdmitted && !isWrongAddress(program, error)) {
      requireRefusal(program, what, error);
    }
    throw error;
  } finally {
    program.finalChecks.delete(finalCheck);
  }
}

/** A client that has never heard from a node takes the 404 of a proxy for a wrong address. */
function isWrongAddress({ world, transport }: Program, error: unknown): boolean {
  const hasHeard = transport.exchangesSince(0).some(({ status, isHit }) => status !== null && !isHit);
  return world.client.hasCode(error, 'UNEXPECTED_ANSWER') && !hasHeard;
}

/** Opens a copy and keeps it until its signal aborts. One that has failed stays open for the final check. */
async function keepCopy(program: Program): Promise<void> {
  const { world, client } = program;
  const ending = signalOf(program);
  const options = {
    signal: world.dice.chance(0.5) ? ending : program.signal(),
    onError: () => {
      program.noteDelivery('an error of a copy', options.signal);
    },
  };
  const copy = await client.cached(dataPrefix, options);
  const { generation } = world.epoch;
  const finalCheck = (): void => {
    compare(program, copy, generation);
  };
  copy.onChange(() => {
    program.noteDelivery('a change of a copy', ending);
  });
  const end = (): void => {
    program.finalChecks.delete(finalCheck);
    if (options.signal !== ending) {
      copy.close();
    }
  };
  program.finalChecks.add(finalCheck);
  ending.addEventListener('abort', end);
  if (ending.aborted) {
    end();
  }
  while (program.isRunning && !ending.aborted && !world.client.hasCode(copy.error, 'FORBIDDEN')) {
    await program.sleep(5000, ending);
  }
}

function compare(program: Program, copy: CachedKeys, openedGeneration: number): void {
  const { report, epoch } = program.world;
  if (copy.error !== null) {
    report.count('copyReportedError');
    requireRefusal(program, 'copy', copy.error);
    return;
  }
  report.count(openedGeneration < epoch.generation ? 'copyComparedAfterRebuild' : 'copyCompared');
  if (copy.status.state !== 'active') {
    report.violate('recovery', `the copy of ${program.name} is ${copy.status.state}`);
  }
  const items = [...copy.keys()].map((key) => copy.getItem(key));
  if (!sameItems(items, epoch.itemsAt(dataPrefix))) {
    report.violate('copy', `the copy of ${program.name} differs from the store and reports no error`);
  }
}

async function list(program: Program): Promise<void> {
  const { dice } = program.world;
  const signal = program.signal(dice.scale(50, 5000));
  for await (const { key } of program.client.list(dataPrefix, { pageSize: 8, signal })) {
    // Calls continue until `close()` resolves, because the work under a lock may need them to finish.
    program.noteDelivery(`${key} of a listing`, signal, program.isClosed);
    await program.sleep(dice.range(1, 100));
  }
}

/** Half of all subscriptions last as long as their program. */
function signalOf(program: Program): AbortSignal {
  const { dice } = program.world;
  return program.signal(dice.chance(0.5) ? dice.range(500, 30_000) : undefined);
}
