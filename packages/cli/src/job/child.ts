import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { messageOf } from '../../../client/src/message-of.js';
import { exitCodeAfter } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';

/**
 * Without `--`, raftctl would take the flags of the command for its own.
 *
 * @param usage - The words between `raftctl` and the command.
 */
export function requireSeparator(usage: string, [program]: readonly (string | undefined)[]): void {
  if (program !== undefined && !process.argv.includes('--')) {
    throw new CommandFailure(`Put -- before the command: raftctl ${usage} -- ${program}`, exitCodes.wrongUse);
  }
}

/** @throws CommandFailure if the program cannot be run. */
export async function untilSpawned(child: ChildProcess): Promise<void> {
  await once(child, 'spawn').catch((error: unknown) => {
    throw new CommandFailure(`${child.spawnfile} cannot be run: ${messageOf(error)}`);
  });
}

/** Resolves with the exit code as a shell reports it. Never settles if the program cannot be run. */
export function exitOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => {
      resolve(signal === null ? (code ?? exitCodes.failed) : exitCodeAfter(signal));
    });
  });
}

/** Passes these signals on to the child until it exits. @returns Its exit code. @throws As {@link untilSpawned}. */
export async function runToExit(child: ChildProcess, signals: readonly NodeJS.Signals[]): Promise<number> {
  const forward = (signal: NodeJS.Signals): void => {
    child.kill(signal);
  };
  signals.forEach((name) => process.on(name, forward));
  try {
    const [exitCode] = await Promise.all([exitOf(child), untilSpawned(child)]);
    return exitCode;
  } finally {
    signals.forEach((name) => process.off(name, forward));
  }
}
