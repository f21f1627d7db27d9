import { hostname } from 'node:os';
import { Option } from 'commander';
import type { Command } from 'commander';
import { hasCode } from '../../../client/src/index.js';
import type { Holder } from '../../../client/src/index.js';
import { untilAborted } from '../../../client/src/lifetime/signals.js';
import { runAsDaemon, withClient } from '../command.js';
import { durationMs } from '../../../client/src/duration.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { lockHelp } from '../help/locks.js';
import { requireSeparator } from '../job/child.js';
import { Supervisor } from '../job/supervisor.js';
import { inLine, label } from '../output/escape.js';
import { textOf } from '../output/values.js';

interface LockFlags {
  readonly ttl: string;
  readonly grace: string;
  readonly wait?: string | boolean;
  readonly value?: string;
  readonly listen?: boolean;
}

export function addLockCommands(program: Command): void {
  program
    .command('lock <name> [command...]')
    .usage('[options] <name> [-- command...]')
    .description('hold a lock while a command runs, or until Ctrl-C')
    .option('--ttl <time>', 'the lock expires this long after its last renewal', '30s')
    .option('--wait <time>', 'give up after this time (default: wait indefinitely)')
    .option('--no-wait', 'fail immediately if the lock is held')
    .option('--grace <time>', 'time from SIGTERM to SIGKILL for the command, while the lock is held', '5s')
    .addOption(
      new Option('--value <text>', 'identifies the holder to other clients').default(hostname(), 'the host name'),
    )
    .addHelpText('after', lockHelp)
    .action(withClient<LockFlags>(lock));

  program
    .command('elect <name> [value]')
    .description('campaign in a leader election until Ctrl-C')
    .option('--ttl <time>', 'leadership expires this long after its last renewal', '30s')
    .option('-l, --listen', 'watch the leader without campaigning')
    .action(
      withClient<LockFlags>(async ({ client, output, options, interruption }, name = '', value = hostname()) => {
        if (options.listen === true) {
          runAsDaemon();
          for await (const leader of client.followHolder(name)) {
            await output.result({ leader }, () => (leader === null ? 'nobody leads' : label(textOf(leader.value))));
          }
          return;
        }
        await client.elect(name, { ttl: options.ttl, value, signal: interruption() }, async (held) => {
          await output.result({ leads: true, fence: held.fence }, () => `${value} leads, fence ${held.fence}`);
          await untilAborted(held.signal);
          await output.result({ leads: false }, () => `${value} leads no more`);
        });
      }),
    );
}

const lock: Parameters<typeof withClient<LockFlags>>[0] = async (
  { client, output, options, interruption },
  name = '',
  ...words
) => {
  const { ttl, wait, value } = options;
  const [program] = words;
  requireSeparator(`lock ${name}`, words);
  if (program === undefined && (name === 'list' || name === 'ls')) {
    output.note(`Acquiring the lock named "${name}". To list locks, run \`raftctl locks\`.`);
  }
  const waitMs = wait === false ? 0 : typeof wait === 'string' ? durationMs('--wait', wait) : undefined;
  const times = { ttlMs: durationMs('--ttl', ttl), graceMs: durationMs('--grace', options.grace) };
  const signal = interruption();
  try {
    await client.lock(name, { ttl, waitMs, value, signal }, async (held) => {
      if (program === undefined) {
        await output.result({ name, fence: held.fence }, () => `${name} is held, fence ${held.fence}`);
        await untilAborted(held.signal);
      } else {
        const exitCode = await new Supervisor(held, times, output).run(words as string[]);
        // SIGQUIT gives 131 whatever the job returns.
        process.exitCode = signal.reason === 'SIGQUIT' ? undefined : exitCode;
      }
    });
  } catch (error) {
    if (hasCode(error, 'LOCKED')) {
      const holder = error.details.holder as Holder | null | undefined;
      const by = holder ? ` by ${inLine(textOf(holder.value))}, fence ${holder.fence}` : '';
      throw new CommandFailure(`${name} is taken${by}.`, exitCodes.refused);
    }
    throw error;
  }
};
