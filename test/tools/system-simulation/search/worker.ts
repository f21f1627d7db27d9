import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { RunResult } from '../report.js';
import type { Run } from '../run.js';

/** Nest keeps something of each application that has ever started, so a process is replaced after so many runs. */
const runsPerProcessMax = 25;

/** Ends a run that hangs. */
const runMsMax = 900_000;

/** Runs seeds in a child process, one at a time. */
export class Worker {
  private child: ChildProcess | undefined;
  private runCount = 0;

  /** A process that ends or hangs violates the check `crash`. */
  async run(run: Run, keepsTrace = false): Promise<RunResult> {
    if (this.runCount === runsPerProcessMax) {
      this.close();
    }
    const child = (this.child ??= start());
    const timer = setTimeout(() => child.kill('SIGKILL'), runMsMax);
    this.runCount += 1;
    try {
      return await new Promise((resolve) => {
        child.once('message', resolve).once('exit', (code, signal) => {
          this.close();
          const message = `the simulator has ended with ${String(signal ?? code)}`;
          const violations = [{ check: 'crash', atMs: 0, message } as const];
          resolve({ run, digest: '', virtualMs: 0, requests: 0, coverage: {}, violations, trace: [] });
        });
        child.send({ run, keepsTrace });
      });
    } finally {
      clearTimeout(timer);
      child.removeAllListeners('exit');
    }
  }

  close(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
    this.runCount = 0;
  }
}

function start(): ChildProcess {
  // V8 aborts if it deoptimizes a function during a fast call of native code, such as the ledger's `Buffer.compare`.
  const execArgv = ['--import', 'tsx', '--max-semi-space-size=64', '--no-turbo-fast-api-calls'];
  return fork(fileURLToPath(new URL('worker-main.ts', import.meta.url)), { execArgv });
}
