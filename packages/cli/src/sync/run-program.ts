import type { StdioOptions } from 'node:child_process';
import { systemRuntime } from '../../../client/src/runtime.js';
import { CommandFailure } from '../exit-codes.js';
import { signalProcesses } from '../job/job-processes.js';
import { Job } from '../job/job.js';

/** A program has run and failed, and may succeed at another attempt. */
export class ProgramFailure extends CommandFailure {}

export interface RunOptions {
  readonly killAfterMs: number;
  /** Terminates the program and the processes that it has started. */
  readonly signal: AbortSignal;
  readonly stdio?: StdioOptions;
  /** For a program that changes nothing: `signal` kills it at once, and none of its processes outlives it. */
  readonly isDisposable?: boolean;
}

/** @returns The exit code. @throws ProgramFailure if it hangs, and CommandFailure if it cannot be run. */
export async function runProgram(
  command: readonly string[],
  { killAfterMs, signal, stdio, isDisposable = false }: RunOptions,
): Promise<number | undefined> {
  signal.throwIfAborted();
  const job = new Job(stdio);
  let timeout: ProgramFailure | undefined;
  const cancelTimer = systemRuntime.setTimer(() => {
    timeout = new ProgramFailure(`${String(command[0])} was killed, because it ran longer than --kill-after.`);
    signalProcesses(job.processes, 'SIGKILL');
  }, killAfterMs);
  const terminate = signalProcesses.bind(null, job.processes, isDisposable ? 'SIGKILL' : 'SIGTERM');
  signal.addEventListener('abort', terminate);
  try {
    await new Promise<void>((resolve, reject) => {
      job.start(command, {}, resolve).catch(reject);
    });
  } finally {
    cancelTimer();
    signal.removeEventListener('abort', terminate);
  }
  if (isDisposable) {
    terminate();
  }
  if (timeout !== undefined && job.exitCode !== 0) {
    throw timeout;
  }
  return job.exitCode;
}
