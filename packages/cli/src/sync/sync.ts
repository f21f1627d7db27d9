import type { Item, WatchEvent } from '../../../client/src/index.js';
import { runAsDaemon } from '../command.js';
import type { Context } from '../command.js';
import { existingItem } from '../config/documents.js';
import { failureOf } from '../exit-codes.js';
import { Installer } from './installer.js';
import type { SyncFlags } from './installer.js';
import { LatestWork } from './latest-work.js';
import { ProgramFailure } from './run-program.js';
import { checkWritable } from './synced-file.js';

/** `raftctl config sync`. */
export async function syncFile(context: Context<SyncFlags>, key: string, command: readonly string[]): Promise<void> {
  const { client, options, interruption } = context;
  const installer = new Installer(context, command);
  await checkWritable(options.out);
  if (options.once === true) {
    await installer.install(await existingItem(client, key), interruption());
  } else {
    runAsDaemon();
    await follow(context, key, installer);
  }
}

async function follow(
  { client, output, options, interruption }: Context<SyncFlags>,
  key: string,
  installer: Installer,
): Promise<void> {
  const failure = new AbortController();
  const interrupted = interruption();
  const signal = AbortSignal.any([interrupted, failure.signal]);
  let isDeleted = false;
  // A retry must not install a value that was deleted meanwhile.
  const installItem = (item: Item): Promise<void> =>
    isDeleted ? installer.reloadIfDue(interrupted) : installer.install(item, interrupted);
  const work = new LatestWork(installItem, signal, (error, { isFirst, pauseMs }) => {
    // A command that cannot be started is a typo, whereas one may fail because the program to reload is not running yet.
    if (isFirst && !(error instanceof ProgramFailure)) {
      failure.abort(error);
    } else {
      const next = pauseMs === 0 ? 'Continuing with the newer value' : `Retrying in ${pauseMs / 1000}s`;
      output.note(`${failureOf(error).message.replace(/\.?$/, '.')} ${next}.`);
    }
  });
  try {
    for await (const event of client.watch({ keys: key, initial: true, signal })) {
      const item = itemAfter(event);
      isDeleted = item === undefined;
      if (item === undefined) {
        output.note(`There is no key ${JSON.stringify(key)}. ${options.out} stays as it is until the key is written.`);
      } else {
        work.submit(item);
      }
    }
  } finally {
    failure.abort();
    await work.idle;
  }
}

/** Undefined if the key does not exist. A watch with `initial` and without `progress` has no other events. */
function itemAfter(event: WatchEvent): Item | undefined {
  if (event.type === 'present') {
    return event.items[0];
  }
  const change = event.type === 'change' ? event.changes.at(-1) : undefined;
  return change?.type === 'put' ? change : undefined;
}
