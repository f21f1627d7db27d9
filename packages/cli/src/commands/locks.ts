import type { Command } from 'commander';
import type { LockPage, LockStatus, LockWaiter } from '../../../../src/shared/protocol/answers.js';
import { hasCode } from '../../../client/src/index.js';
import type { ReadOptions } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import { readLockWithQueue } from '../../../client/src/locking/lock-queue.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { locksHelp } from '../help/locks.js';
import { levelOption } from '../input.js';
import { printList } from '../output/listing.js';
import type { Columns } from '../output/listing.js';
import { seconds, shortened } from '../output/output.js';
import { textOf } from '../output/values.js';

type LocksFlags = Pick<ReadOptions, 'level'>;

interface ShownLock extends LockStatus {
  /** Null if the node cannot name the waiters. */
  readonly queue: readonly LockWaiter[] | null;
}

/** Each lock with waiters needs a request, whose response can have 400 KiB. */
const concurrentLocksMax = 16;

export function addLockListCommand(program: Command): void {
  program
    .command('locks [prefix]')
    .description('list the locks that are held, and their waiters')
    .addOption(levelOption())
    .addHelpText('after', locksHelp)
    .action(
      withClient<LocksFlags>((context, prefix) => printList(context.output, locksWithQueues(context, prefix), columns)),
    );
}

const columns: Columns<ShownLock> = {
  head: ['LOCK', 'FENCE', 'HELD', 'REMAINING', 'WAITERS', 'VALUE'],
  rowOf: ({ name, fence, heldMs, remainingMs, waiters, value }) => [
    name,
    fence,
    heldMs === null ? null : seconds(heldMs),
    seconds(remainingMs),
    waiters,
    shortened(textOf(value)),
  ],
  rowsBelow: ({ queue }) =>
    (queue ?? []).map(({ value }, index) => [`  waiter ${index + 1}`, '', '', '', '', shortened(textOf(value))]),
};

async function* locksWithQueues(context: Context<LocksFlags>, prefix?: string): AsyncGenerator<ShownLock, void> {
  const { client, output, options } = context;
  let after: string | undefined;
  let isIncomplete = false;
  do {
    const query = queryOf({ prefix, level: options.level, after });
    const { locks, next } = await client.request<LockPage>('GET', `/lock${query}`);
    for (let from = 0; from < locks.length; from += concurrentLocksMax) {
      const reads = locks.slice(from, from + concurrentLocksMax).map((lock) => withQueue(context, lock));
      const held = (await Promise.all(reads)).filter((lock) => lock !== null);
      isIncomplete ||= held.some(({ queue }) => queue === null);
      yield* held;
    }
    after = next ?? undefined;
  } while (after !== undefined);
  if (isIncomplete) {
    output.note('Some waiters are only counted, because a node before version 0.9.0 cannot name them.');
  }
}

/** Reads the holder again with its waiters, because one of them may have got the lock. @returns Null if it is free by now. */
async function withQueue({ client, options }: Context<LocksFlags>, lock: LockStatus): Promise<ShownLock | null> {
  if (lock.waiters === 0) {
    return { ...lock, queue: [] };
  }
  try {
    return await readLockWithQueue(client, lock.name, { level: options.level });
  } catch (error) {
    if (hasCode(error, 'INVALID_PARAMETER')) {
      return { ...lock, queue: null };
    }
    throw error;
  }
}
