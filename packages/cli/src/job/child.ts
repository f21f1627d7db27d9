import { spawn } from 'node:child_process';
import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { messageOf } from '../../../client/src/message-of.js';
import { exitCodeAfter } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { putSeparatorBefore } from '../separator.js';

/**
 * Without `--`, raftctl would take the flags of the command for its own.
 *
 * @param usage - The words between `raftctl` and the command.
 */
export function requireSeparator(usage: string, [program]: readonly (string | undefined)[]): void {
  if (program !== undefined && !process.argv.includes('--')) {
    throw new CommandFailure(putSeparatorBefore(`the command: raftctl ${usage} -- ${program}`), exitCodes.wrongUse);
  }
}

/**
 * Node reports some failures at once, and others to {@link untilSpawned}.
 *
 * @throws TypeError for wrong use, such as an empty name. Otherwise CommandFailure, whose `cause` is Node's error.
 */
export function spawnCommand([program = '', ...args]: readonly string[], options: SpawnOptions): ChildProcess {
  try {
    return spawn(program, args, options);
  } catch (error) {
    throw error instanceof TypeError ? error : spawnFailure(program, error);
  }
}

/** @throws CommandFailure if the program cannot be run. */
export async function untilSpawned(child: ChildProcess): Promise<void> {
  await once(child, 'spawn').catch((error: unknown) => {
    throw spawnFailure(child.spawnfile, error);
  });
}

function spawnFailure(program: string, error: unknown): CommandFailure {
  const remedy = remedyFor(program, error as NodeJS.ErrnoException);
  return Object.assign(new CommandFailure(`${program} cannot be run: ${messageOf(error)}${remedy}`), { cause: error });
}

function remedyFor(program: string, { code }: NodeJS.ErrnoException): string {
  if (code === 'ENOENT' && program.includes(' ')) {
    return '. No shell is used, so pass each word of the command as a separate argument.';
  }
  // Node neither finds nor starts batch files. Adding cmd implicitly would let it interpret the arguments.
  if (process.platform === 'win32' && (code === 'ENOENT' || code === 'EINVAL')) {
    const word = program.includes(' ') ? `"${program}"` : program;
    return `. If it is a .cmd or .bat file, as npm and npx are, start it with: cmd /c ${word.replaceAll('/', '\\')}`;
  }
  return '';
}

/** Resolves with the exit code as a shell reports it. Never settles if the program cannot be run. */
export function exitOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => {
      resolve(signal === null ? (code ?? exitCodes.failed) : exitCodeAfter(signal));
    });
  });
}
