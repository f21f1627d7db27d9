import type { Command } from 'commander';
import type { LockPage, LockStatus } from '../../../../src/shared/protocol/answers.js';
import type { RaftdbClient, ReadOptions } from '../../../client/src/index.js';
import { queryOf } from '../../../client/src/keys.js';
import { withClient } from '../command.js';
import { locksHelp } from '../help/locks.js';
import { levelOption } from '../input.js';
import { printList } from '../output/listing.js';
import { seconds, shortened } from '../output/output.js';
import { textOf } from '../output/values.js';

type LocksFlags = Pick<ReadOptions, 'level'>;

export function addLockListCommand(program: Command): void {
  program
    .command('locks [prefix]')
    .description('list the locks that are held')
    .addOption(levelOption())
    .addHelpText('after', locksHelp)
    .action(
      withClient<LocksFlags>(async ({ client, output, options }, prefix) => {
        await printList(output, allLocks(client, { prefix, level: options.level }), {
          head: ['LOCK', 'FENCE', 'HELD', 'REMAINING', 'WAITERS', 'VALUE'],
          rowOf: ({ name, fence, heldMs, remainingMs, waiters, value }) => [
            name,
            fence,
            heldMs === null ? null : seconds(heldMs),
            seconds(remainingMs),
            waiters,
            shortened(textOf(value)),
          ],
        });
      }),
    );
}

async function* allLocks(
  client: RaftdbClient,
  query: LocksFlags & { readonly prefix: string | undefined },
): AsyncGenerator<LockStatus, void> {
  let after: string | undefined;
  do {
    const { locks, next } = await client.request<LockPage>('GET', `/lock${queryOf({ ...query, after })}`);
    yield* locks;
    after = next ?? undefined;
  } while (after !== undefined);
}
