import { durationMs } from '../../../client/src/duration.js';
import type { Item, WatchEvent } from '../../../client/src/index.js';
import { systemRuntime } from '../../../client/src/runtime.js';
import type { Context } from '../command.js';
import { CommandFailure, failureOf } from '../exit-codes.js';
import { signalProcesses } from '../job/job-processes.js';
import { Job } from '../job/job.js';
import { inLine } from '../output/escape.js';
import { existingItem } from './documents.js';
import { LatestWork } from './latest-work.js';
import { checkWritable, fileContentOf, updateFile } from './synced-file.js';

export interface SyncFlags {
  readonly out: string;
  readonly mode?: number;
  readonly once?: boolean;
  readonly killAfter: string;
}

type Install = (item: Item, interruption: AbortSignal) => Promise<void>;

/** The command has run and failed. */
class ReloadFailure extends CommandFailure {}

/** `raftctl config sync`. */
export async function syncFile(context: Context<SyncFlags>, key: string, command: readonly string[]): Promise<void> {
  const { client, output, options, interruption } = context;
  const killAfterMs = durationMs('--kill-after', options.killAfter);
  await checkWritable(options.out);
  // True at the start even if the file is current: an earlier raftctl may have been stopped before it ran the command.
  let isReloadDue = true;
  const install: Install = async ({ value, modRevision }, signal) => {
    if (await updateFile(options.out, fileContentOf(value), options.mode)) {
      isReloadDue = true;
      // A note, because raftctl exits when the reader of its results leaves.
      output.note(`Wrote ${inLine(options.out)} from revision ${modRevision}.`);
    }
    if (isReloadDue && command.length > 0 && !signal.aborted) {
      await reload(command, killAfterMs, signal);
      isReloadDue = false;
    }
  };
  if (options.once === true) {
    await install(await existingItem(client, key), interruption());
  } else {
    await follow(context, key, install);
  }
}

async function follow(
  { client, output, options, interruption }: Context<SyncFlags>,
  key: string,
  install: Install,
): Promise<void> {
  const failure = new AbortController();
  const interrupted = interruption();
  const signal = AbortSignal.any([interrupted, failure.signal]);
  const installItem = (item: Item): Promise<void> => install(item, interrupted);
  const work = new LatestWork(installItem, signal, (error, { isFirst, pauseMs }) => {
    // A command that cannot be started is a typo, whereas one may fail because the program to reload is not running yet.
    if (isFirst && !(error instanceof ReloadFailure)) {
      failure.abort(error);
    } else {
      const next = pauseMs === 0 ? 'Continuing with the newer value' : `Retrying in ${pauseMs / 1000}s`;
      output.note(`${failureOf(error).message.replace(/\.?$/, '.')} ${next}.`);
    }
  });
  try {
    for await (const event of client.watch({ keys: key, initial: true, signal })) {
      const item = itemAfter(event);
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

/** @param signal - Terminates the command and the processes that it has started. */
async function reload(command: readonly string[], killAfterMs: number, signal: AbortSignal): Promise<void> {
  const job = new Job();
  let outcome: string | undefined;
  const cancelTimer = systemRuntime.setTimer(() => {
    outcome = 'was killed, because it ran longer than --kill-after';
    signalProcesses(job.processes, 'SIGKILL');
  }, killAfterMs);
  const terminate = signalProcesses.bind(null, job.processes, 'SIGTERM');
  signal.addEventListener('abort', terminate);
  try {
    await new Promise<void>((resolve, reject) => {
      job.start(command, {}, resolve).catch(reject);
    });
  } finally {
    cancelTimer();
    signal.removeEventListener('abort', terminate);
  }
  if (job.exitCode !== 0) {
    throw new ReloadFailure(`${String(command[0])} ${outcome ?? `exited with ${String(job.exitCode)}`}.`);
  }
}
