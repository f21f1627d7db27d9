import type { RaftdbError } from '../../../../packages/client/src/index.js';
import { semaphore } from '../checks/semaphore-check.js';
import { driftMax } from '../kernel/simulated-process.js';
import type { Program } from './program.js';
import { write } from './writing.js';

const callerCount = 3;

/** Several callers take turns at one semaphore, with those of the other programs. */
export function startPermits(program: Program): void {
  let pendingCount = 0;
  for (let caller = 0; caller < callerCount; caller += 1) {
    program.repeatUntilQuiet(3000, async () => {
      pendingCount += 1;
      await usePermit(program).finally(() => (pendingCount -= 1));
    });
  }
  program.finalChecks.add(() => {
    if (pendingCount > 0) {
      program.world.report.violate('semaphore', `${pendingCount} callers of ${program.name} still wait`);
    }
  });
}

async function usePermit(program: Program): Promise<void> {
  const { world, client, name } = program;
  const { dice, clock, report } = world;
  const calledMs = clock.nowMs;
  const options = {
    limit: semaphore.limit,
    ttl: dice.pick(['3s', '6s', '12s']),
    waitMs: dice.pick([0, 3000, undefined, undefined]),
    signal: program.signal(dice.chance(0.1) ? dice.scale(10, 10_000) : undefined),
  };
  // Each request for a ticket serializes the value anew.
  const progress = { askedMs: new Set<number>(), hasStarted: false };
  const toJSON = (): string => {
    progress.askedMs.add(clock.nowMs);
    return name;
  };
  try {
    await client.semaphore(semaphore.name, { ...options, value: { toJSON } }, async (held) => {
      progress.hasStarted = true;
      program.noteDelivery('a permit', options.signal);
      if (progress.askedMs.size > 1) {
        report.count('ticketReplaced');
      }
      world.locks.enter(program, held);
      const leave = world.permits.enter(program, held, calledMs);
      await program.sleep(dice.scale(10, 4000), held.signal);
      await (dice.chance(0.3) ? write(program, held) : Promise.resolve()).finally(leave);
    });
  } catch (error) {
    const hasTimeLeft = clock.nowMs - calledMs < (options.waitMs ?? Infinity) * (1 - 2 * driftMax);
    const isWaiting = !progress.hasStarted && program.isRunning && hasTimeLeft;
    if (isWaiting && error instanceof world.client.RaftdbError && !mayEndWait(error, progress.askedMs.size)) {
      report.violate('semaphore', `a waiter of ${name} gives up with ${error.code}: ${error.message}`);
    }
    throw error;
  }
}

/** As with `lock()`, an outage can fail the first request, and a refusal or a TTL that is too short for the network any. */
function mayEndWait({ code, status, message }: RaftdbError, requestCount: number): boolean {
  if (code === 'LOCK_LOST' || code === 'LOCKED') {
    return message.includes('arrived too late');
  }
  return requestCount <= 1 || [401, 403, 507].includes(status ?? 0);
}
