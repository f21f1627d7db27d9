import { spawn } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { JobProcesses } from './job-processes.js';

/** One line of JSON on the standard input of the watchdog. It replaces the one before. */
export interface WatchdogOrder {
  readonly job: JobProcesses;
  /** When to kill the job, by `monotonicMs`. */
  readonly deadlineMs: number;
}

/** Unlike `performance.now()`, this clock is the same in all processes of a machine. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** A process that kills the job when raftctl cannot, because it was killed or suspended. */
export class Watchdog {
  private constructor(private readonly child: ChildProcessByStdio<Writable, null, null>) {
    // raftctl supervises the job alone if the watchdog is killed.
    child.stdin.on('error', () => undefined);
  }

  static async start(): Promise<Watchdog> {
    const program = fileURLToPath(new URL('watchdog-main.js', import.meta.url));
    const child = spawn(process.execPath, [program], {
      // Out of reach of the terminal, and of signals to the process group.
      detached: true,
      windowsHide: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    await once(child, 'spawn');
    return new Watchdog(child);
  }

  send(order: WatchdogOrder): void {
    if (!this.child.stdin.writableNeedDrain) {
      this.child.stdin.write(`${JSON.stringify(order)}\n`);
    }
  }

  dismiss(): void {
    this.child.kill('SIGKILL');
  }
}
