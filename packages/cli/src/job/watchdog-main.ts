/** The program of `Watchdog`. It kills the job when the deadline passes or its standard input closes. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreHangUp, ignoreUserSignals } from '../../../../src/shared/io/signals.js';
import { systemRuntime } from '../../../client/src/runtime.js';
import type { Cancel } from '../../../client/src/runtime.js';
import { signalProcesses } from './job-processes.js';
import { monotonicMs } from './watchdog.js';
import type { WatchdogOrder } from './watchdog.js';

/** Killing is repeated for processes that were forked meanwhile, but not for ever: some cannot be killed. */
const roundsMax = 100;
const roundMs = 10;

// A service manager or an outer `raftctl lock` signals every process. The job still needs its watchdog while it stops.
process.on('SIGTERM', () => undefined);
ignoreHangUp();
ignoreUserSignals();

const job = (await lastOrder())?.job;
for (let round = 0; job !== undefined && round < roundsMax && (round < 2 || job.known.length > 0); round++) {
  signalProcesses(job, 'SIGKILL');
  job.command = undefined;
  await sleep(roundMs);
}
process.exit();

async function lastOrder(): Promise<WatchdogOrder | undefined> {
  const lines = createInterface({ input: process.stdin });
  let order: WatchdogOrder | undefined;
  let cancelTimer: Cancel | undefined;
  for await (const line of lines) {
    const current = JSON.parse(line) as WatchdogOrder;
    const expire = (): void => {
      if (order === current) {
        lines.close();
      }
    };
    order = current;
    cancelTimer?.();
    // Timers run before input is read, and a newer order may be waiting.
    cancelTimer = systemRuntime.setTimer(() => setImmediate(expire), Math.max(0, current.deadlineMs - monotonicMs()));
  }
  return order;
}
