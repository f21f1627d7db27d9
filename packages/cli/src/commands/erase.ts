import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { Cluster, ClusterWarnings, Warning } from '../../../../src/shared/protocol/cluster.js';
import { durationMs } from '../../../client/src/duration.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { warningLine } from '../cluster-warnings.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { confirm } from '../confirm.js';
import { CommandFailure, failureOf } from '../exit-codes.js';
import { eraseHelp } from '../help/keys.js';
import { inLine } from '../output/escape.js';
import { newestChange } from '../recovery/newest-change.js';

interface EraseFlags {
  readonly yes?: boolean;
  readonly wait: string;
}

interface Progress {
  /** The members that still have the values in their log or snapshots, or do not report. */
  readonly unfinished: readonly string[];
  readonly remnants: readonly Warning[];
}

const pollMs = 250;

export function addEraseCommand(program: Command): void {
  program
    .command('erase <key>')
    .description('remove the earlier values of a key from the history and the disks; needs an admin')
    .option('-y, --yes', 'do not ask')
    .option('--wait <time>', 'how long to wait for the members to finish', '1m')
    .addHelpText('after', eraseHelp)
    .action(withClient<EraseFlags>(erase));
}

async function erase({ client, output, options }: Context<EraseFlags>, key = ''): Promise<void> {
  const waitMs = durationMs('--wait', options.wait);
  const name = inLine(JSON.stringify(key));
  // The storage may still hold the values of a key that has no change in the history.
  const revision = (await newestChange(client, key))?.revision;
  if (revision === undefined) {
    output.note(`${name} has no change in the history. Check its spelling: erase takes one key, not a folder.`);
  }
  if (options.yes !== true) {
    const others = revision === undefined ? '' : `, and the history of all keys before revision ${revision}`;
    await confirm(
      `This removes all earlier values of ${name}${others}. Its current value stays. Backups keep the values.`,
    );
  }
  const erased = await client.erase(key);
  const progress = await awaitMembers(client, erased.index, waitMs).catch((cause: unknown) => {
    throw new CommandFailure(
      `The values can no longer be read, but it is unknown which members have finished: ${failureOf(cause).message}`,
    );
  });
  const outcome =
    revision === undefined ? `No earlier values of ${name} are left` : `Erased the earlier values of ${name}`;
  await output.result({ ...erased, ...progress }, () =>
    [
      `${outcome}. A current value stays. The history begins at revision ${erased.oldest}.`,
      ...progress.remnants.map(warningLine),
    ].join('\n'),
  );
  if (progress.unfinished.length > 0) {
    throw new CommandFailure(
      `Not finished on ${inLine(progress.unfinished.join(', '))}. A member finishes by itself once it runs and has caught up. ` +
        '`raftctl status` shows what keeps it, and another erase waits again.',
    );
  }
}

async function awaitMembers(client: RaftdbClient, index: number, waitMs: number): Promise<Progress> {
  const endMs = performance.now() + waitMs;
  for (;;) {
    const [{ members }, { storage, warnings }] = await Promise.all([
      client.request<Cluster>('GET', '/cluster'),
      client.request<ClusterWarnings>('GET', '/cluster/warnings'),
    ]);
    const finished = storage.filter(({ erasedIndex }) => erasedIndex >= index).map(({ member }) => member);
    const unfinished = members.map(({ id }) => id).filter((id) => !finished.includes(id));
    const isOver = performance.now() >= endMs;
    // A node knows no members until it has loaded its data.
    if (members.length > 0 && (isOver || unfinished.length === 0)) {
      return { unfinished, remnants: warnings.filter(({ code }) => code === 'REMNANTS') };
    }
    if (isOver) {
      throw new Error('the node that responds knows no members.');
    }
    await sleep(pollMs);
  }
}
