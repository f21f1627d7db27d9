import { spawn } from 'node:child_process';
import { durationMs } from '../../../client/src/duration.js';
import type { Item, WatchEvent } from '../../../client/src/index.js';
import { systemRuntime } from '../../../client/src/runtime.js';
import { endings } from '../command.js';
import type { Context } from '../command.js';
import { CommandFailure, failureOf } from '../exit-codes.js';
import { runToExit } from '../job/child.js';
import { inLine } from '../output/escape.js';
import { existingItem } from './documents.js';
import { LatestWork } from './latest-work.js';
import { fileContentOf, regularFileAt, updateFile } from './synced-file.js';

export interface SyncFlags {
  readonly out: string;
  readonly mode?: number;
  readonly once?: boolean;
  readonly killAfter: string;
}

interface Version {
  readonly content: Buffer;
  readonly revision: number;
}

/** The command has run and failed. */
class ReloadFailure extends CommandFailure {}

/** `raftctl config sync`. */
export async function syncFile(context: Context<SyncFlags>, key: string, command: readonly string[]): Promise<void> {
  const { client, output, options } = context;
  const killAfterMs = durationMs('--kill-after', options.killAfter);
  // A wrong path is reported at once, and not only when the key is first written.
  await regularFileAt(options.out);
  // The command also follows a file that was current: an earlier raftctl may have been stopped between the two.
  const install = async ({ content, revision }: Version): Promise<void> => {
    if (await updateFile(options.out, content, options.mode)) {
      const file = options.out;
      await output.result({ key, file, revision }, () => `Wrote ${inLine(file)} from revision ${revision}`);
    }
    await reload(command, killAfterMs);
  };
  if (options.once === true) {
    await install(versionOf(await existingItem(client, key)));
  } else {
    await follow(context, key, install);
  }
}

async function follow(
  { client, output, options, interruption }: Context<SyncFlags>,
  key: string,
  install: (version: Version) => Promise<void>,
): Promise<void> {
  const failure = new AbortController();
  const signal = AbortSignal.any([interruption(), failure.signal]);
  const work = new LatestWork(install, signal, (error, { isFirst, pauseMs }) => {
    // A path that is wrong from the start is a typo, whereas the program to reload may merely not be running yet.
    if (isFirst && !(error instanceof ReloadFailure)) {
      failure.abort(error);
    } else {
      const next = pauseMs === 0 ? 'Continuing with the newer value' : `Retrying in ${pauseMs / 1000}s`;
      output.note(`${failureOf(error).message} ${next}.`);
    }
  });
  let content: Buffer | undefined;
  try {
    for await (const event of client.watch({ keys: key, initial: true, signal })) {
      const item = itemAfter(event);
      if (item === undefined) {
        output.note(`There is no key ${JSON.stringify(key)}. ${options.out} stays as it is until the key is written.`);
        continue;
      }
      const version = versionOf(item);
      if (content?.equals(version.content) !== true) {
        content = version.content;
        work.submit(version);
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

function versionOf({ value, modRevision }: Item): Version {
  return { content: fileContentOf(value), revision: modRevision };
}

async function reload([program, ...args]: readonly string[], killAfterMs: number): Promise<void> {
  if (program === undefined) {
    return;
  }
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  let outcome: string | undefined;
  const cancelTimer = systemRuntime.setTimer(() => {
    outcome = 'was killed, because it ran longer than --kill-after';
    child.kill('SIGKILL');
  }, killAfterMs);
  const exitCode = await runToExit(child, endings).finally(cancelTimer);
  if (exitCode !== 0) {
    throw new ReloadFailure(`${program} ${outcome ?? `exited with ${exitCode}`}.`);
  }
}
