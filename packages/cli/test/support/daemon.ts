import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { eventually } from '../../../../test/support/eventually.js';
import { startIn } from '../../../../test/support/raftctl.js';
import type { Environment } from '../../../../test/support/raftctl.js';

/** A command of raftctl that runs until it is stopped. */
export class Daemon {
  readonly child: ChildProcessWithoutNullStreams;
  /** The exit code, or the signal that has killed it. */
  readonly ended: Promise<unknown>;
  /** Of both streams. */
  output = '';

  constructor(folder: string, args: readonly string[], env: Environment = {}) {
    this.child = startIn(folder, args, env);
    this.ended = once(this.child, 'exit').then(([code, signal]: unknown[]) => code ?? signal);
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    }
  }

  /** Waits until it has printed the text that many times. */
  async says(text: string, times = 1): Promise<void> {
    await eventually(() => this.output.split(text).length > times, {
      failure: () => `raftctl has not said "${text}", but:\n${this.output}`,
    });
  }

  stop(signal: NodeJS.Signals): Promise<unknown> {
    this.child.kill(signal);
    return this.ended;
  }
}
