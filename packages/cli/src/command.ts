import { constants } from 'node:os';
import type { Command } from 'commander';
import { ignoreHangUp, onOtherSignal, stopWithShellOfNpm } from '../../../src/shared/io/signals.js';
import type { RaftdbClient } from '../../client/src/index.js';
import { openClient } from './connection.js';
import type { ConnectionOptions } from './connection.js';
import { Output } from './output/output.js';

/** What a command works with. */
export interface Context<Options> {
  readonly client: RaftdbClient;
  readonly output: Output;
  readonly options: Options;
  /**
   * Aborts by Ctrl-C, SIGTERM, SIGQUIT and the loss of the terminal, so that locks are given back. They end a command at once that has not
   * called this.
   */
  readonly interruption: () => AbortSignal;
}

type Run<Options> = (context: Context<Options>, ...operands: (string | undefined)[]) => Promise<void>;

/** The signals that ask a command to end. */
export const endings = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

let isDaemon = false;

/**
 * For a command that runs until it is stopped, and holds no lock. It then treats signals as raftd does: SIGHUP ends it only if its
 * terminal was closed. Call it before `interruption`.
 */
export function runAsDaemon(): void {
  isDaemon = true;
  ignoreHangUp();
  stopWithShellOfNpm(/'?raftctl'?/);
  onOtherSignal((line) => process.stderr.write(`raftctl: ${line}.\n`));
}

/** The exit code of a program that a signal has ended, as a shell has it. */
export function exitCodeAfter(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/** Makes the action of a command from what it does. The client is open while it runs. */
export function withClient<Options = unknown>(run: Run<Options>): (...given: unknown[]) => Promise<void> {
  return async (...given) => {
    const command = given.at(-1) as Command;
    const operands = given.slice(0, -2).flat() as (string | undefined)[];
    const options = command.optsWithGlobals<ConnectionOptions & { readonly output: string }>();
    const ending = new AbortController();
    const end = (name: NodeJS.Signals): void => {
      ending.abort(name);
    };
    const client = openClient(options, ending.signal);
    try {
      const context = {
        client,
        output: new Output(options.output === 'json'),
        options: options as Options,
        interruption: () => {
          endings
            .filter((name) => !isDaemon || name !== 'SIGHUP')
            .forEach((name) => process.off(name, end).once(name, end));
          return ending.signal;
        },
      };
      await run(context, ...operands);
      if (ending.signal.aborted) {
        // A job under a lock has a code of its own.
        process.exitCode ??= exitCodeAfter(ending.signal.reason as NodeJS.Signals);
      }
    } catch (error) {
      if (!ending.signal.aborted) {
        throw error;
      }
      process.exitCode = exitCodeAfter(ending.signal.reason as NodeJS.Signals);
    } finally {
      await client.close();
    }
  };
}
