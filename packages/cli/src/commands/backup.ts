import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createInterface } from 'node:readline/promises';
import type { Command } from 'commander';
import type { ReadOptions } from '../../../client/src/index.js';
import { messageOf } from '../../../client/src/message-of.js';
import { withClient } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { levelOption } from '../input.js';
import { write } from '../output/output.js';
import { showProgress } from '../output/progress.js';
import type { Progress } from '../output/progress.js';
import { replaceFile } from '../output/replace-file.js';

export function addBackupCommands(program: Command): void {
  program
    .command('backup <file>')
    .description('save all keys at one revision into a file; - is standard output')
    .addOption(levelOption())
    .action(
      withClient<Pick<ReadOptions, 'level'>>(async ({ client, output, options, interruption }, file = '') => {
        const { revision, bytes } = await client.backup({ level: options.level, signal: interruption() });
        const progress = await showProgress('backup', 'bytes', null);
        const counted = counting(bytes, progress);
        if (file === '-') {
          for await (const part of counted) {
            await write(part);
          }
          progress.stop();
          return;
        }
        try {
          await replaceFile(file, counted);
        } catch (error) {
          const reason = messageOf(error);
          throw new CommandFailure(`${file} was not written: ${reason}`);
        } finally {
          progress.stop();
        }
        await output.result({ file, revision }, () => `${file} has revision ${revision}`);
      }),
    );
  program
    .command('restore <file>')
    .description('replace ALL keys of the running cluster by those of a backup')
    .option('-y, --yes', 'do not ask')
    .action(
      withClient<{ readonly yes?: boolean }>(async ({ client, output, options, interruption }, file = '') => {
        const { size } = await stat(file);
        await requireYes(options.yes === true);
        const progress = await showProgress('restore', 'bytes', size);
        const open = (): AsyncIterable<Uint8Array> =>
          counting(createReadStream(file) as AsyncIterable<Uint8Array>, progress);
        const restored = await client.restore(open, { signal: interruption() }).finally(() => {
          progress.stop();
        });
        const { keys, revision, leftOut } = restored;
        await output.result(
          restored,
          () => `${keys} keys are restored, at revision ${revision}. ${leftOut} with a lease or a ttl were left out.`,
        );
      }),
    );
}

async function* counting(bytes: AsyncIterable<Uint8Array>, progress: Progress): AsyncGenerator<Uint8Array, void> {
  for await (const part of bytes) {
    progress.add(part.length);
    yield part;
  }
}

async function requireYes(isGiven: boolean): Promise<void> {
  if (isGiven) {
    return;
  }
  if (!process.stdin.isTTY) {
    throw new CommandFailure('All present keys would be replaced. Add --yes if you want that.', exitCodes.wrongUse);
  }
  const asking = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C rejects the question, and Ctrl-D leaves it without an answer.
  const answer = await Promise.race([
    asking.question('All present keys will be replaced. Type yes to go on: ').catch(() => ''),
    once(asking, 'close').then(() => ''),
  ]);
  asking.close();
  if (answer.trim() !== 'yes') {
    throw new CommandFailure('Nothing was changed.', exitCodes.refused);
  }
}
