import type { Command } from 'commander';
import type { Cluster } from '../../../../src/shared/protocol/cluster.js';
import type { EraseProgress } from '../../../../src/shared/protocol/erase-progress.js';
import { keyEraseLevel } from '../../../../src/shared/rules/erase-level.js';
import { durationMs } from '../../../client/src/duration.js';
import { warningLine } from '../cluster-warnings.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { confirm } from '../confirm.js';
import { CommandFailure, exitCodes, failureOf } from '../exit-codes.js';
import { eraseHelp } from '../help/keys.js';
import { inLine } from '../output/escape.js';
import { awaitErase } from '../recovery/await-erase.js';
import { newestChange } from '../recovery/newest-change.js';

interface EraseFlags {
  readonly yes?: boolean;
  readonly wait?: string;
}

const spelling = 'Check its spelling: erase takes one key, not a folder.';

export function addEraseCommand(program: Command): void {
  program
    .command('erase <key>')
    .description('remove the earlier values of a key from the history and the disks; needs an admin')
    .option('-y, --yes', 'do not ask')
    .option('--wait <time>', 'the longest time to wait for the members to finish')
    .addHelpText('after', eraseHelp)
    .action(withClient<EraseFlags>(erase));
}

async function erase(context: Context<EraseFlags>, key = ''): Promise<void> {
  const { client, output, options } = context;
  const waitMs = options.wait === undefined ? null : durationMs('--wait', options.wait);
  const name = inLine(JSON.stringify(key));
  const revision = (await newestChange(client, key))?.revision;
  const { level } = await client.request<Cluster>('GET', '/cluster');
  if (level < keyEraseLevel && revision !== undefined) {
    output.note(
      `At feature level ${level}, this also discards the history of all keys before revision ${revision}. After \`raftctl level raise\`, it does not.`,
    );
  }
  if (options.yes !== true) {
    const doubt = revision === undefined ? `${name} has no change in the history. ${spelling} ` : '';
    await confirm(
      `${doubt}This removes all earlier values of ${name}. Its current value stays. Backups keep the values.`,
    );
  }
  const erased = await client.erase(key);
  const known = erased.known ?? revision !== undefined;
  const progress = await awaitErase(context, erased.index, waitMs).catch((cause: unknown) => {
    throw new CommandFailure(
      `The values can no longer be read, but it is unknown which members have finished: ${failureOf(cause).message}`,
    );
  });
  const isGone = progress.unfinished.length === 0;
  await output.result({ ...erased, known, ...progress }, () =>
    isGone && known ? `Erased the earlier values of ${name} from every member. A current value stays.` : '',
  );
  const unknown = `${name} is unknown: it does not exist, and has no change in the history. ${spelling}`;
  if (!isGone) {
    throw new CommandFailure([...(known ? [] : [unknown]), ...whatRemains(progress)].join('\n'));
  }
  if (!known) {
    const scrubbed = 'Every member has scrubbed its storage, so no value that such a key had long ago is left.';
    throw new CommandFailure(`${unknown}\n${scrubbed}`, exitCodes.notFound);
  }
}

function whatRemains({ unfinished, remnants }: EraseProgress): string[] {
  const unexplained = unfinished.filter((id) => !remnants.some(({ member }) => member === id));
  return [
    `Not finished on ${inLine(unfinished.join(', '))}. Earlier values of the key may still be in the files there.`,
    ...remnants.map(warningLine),
    ...unexplained.map((id) => `${inLine(id)} has not reported the erase yet. It finishes by itself, if it runs.`),
    '`raftctl status` shows the members, and another erase waits again.',
  ];
}
