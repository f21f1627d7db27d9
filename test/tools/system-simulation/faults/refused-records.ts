import type { Dice } from '../kernel/dice.js';
import type { Program } from '../program/program.js';
import type { ServerRequest } from '../traffic/exchange.js';

/** Longer than the holder of a job's lock may retry. */
const refusalMs = 60_000;

/** Retries are at least half a second apart, and end after the longest TTL of a job. */
const refusalsMax = 30;

/**
 * Makes a node or a proxy refuse the records of a program's jobs, or only those with an outcome, while its locks are renewed as usual.
 * The program must not keep a lock and repeat the write.
 */
export async function refuseRecords({ world, transport, name }: Program, dice: Dice): Promise<void> {
  const [refuser, sparesStarts] = [dice.pick(['node', 'proxy'] as const), dice.chance(0.8)];
  /** By the path, which has the lock and the fence. */
  const counts = new Map<string, number>();
  transport.refuserOf = ({ path, body }: ServerRequest) => {
    if (!isRecordWrite({ path, body }) || (sparesStarts && body?.includes('"status":"running"') === true)) {
      return null;
    }
    counts.set(path, (counts.get(path) ?? 0) + 1);
    world.report.count('refuseRecords');
    if (counts.get(path) === refusalsMax) {
      world.report.violate('job', `${name} keeps repeating a write that is refused for good: ${path}`);
    }
    return refuser;
  };
  await world.clock.sleep(refusalMs);
  transport.refuserOf = undefined;
}

export function isRecordWrite({ path, body }: Pick<ServerRequest, 'path' | 'body'>): boolean {
  return path.startsWith('/txn?lock=') && body?.includes('"padding":"') === true;
}
