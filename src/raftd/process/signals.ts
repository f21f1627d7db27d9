import { isatty } from 'node:tty';
import type { ConsoleLogger } from '@nestjs/common';
import { FileQueue } from '../../shared/io/file-queue.js';
import { exitProcess } from './exit-process.js';

const stopSignals = ['SIGTERM', 'SIGINT'] as const;

let tell: (line: string) => void = () => undefined;

/**
 * Handles the signals that do not stop a node, from the first moment of the process on.
 *
 * - SIGHUP stops the node like SIGTERM if the terminal on which it was started is closed. From anybody else, such as a log
 *   rotation, it has no effect: settings are read at the start, and the log goes to an output that others manage.
 * - SIGUSR1 and SIGUSR2 have no effect. By default, Node opens a port for a debugger on the first and ends on the second.
 *
 * SIGQUIT keeps its meaning: the process ends at once, with a core dump if the system writes them. SIGPIPE never ends it.
 */
export function handleOtherSignals(): void {
  const wasOnTerminal = isOnTerminal();
  process.on('SIGHUP', () => {
    if (wasOnTerminal && !isOnTerminal()) {
      tell('the terminal was closed');
      process.kill(process.pid, 'SIGTERM');
    } else {
      tell('SIGHUP is ignored: settings are read at the start, and the log goes to the standard output');
    }
  });
  for (const signal of ['SIGUSR1', 'SIGUSR2']) {
    process.on(signal, () => {
      tell(`${signal} is ignored`);
    });
  }
}

/** Calls `listener` with a line for each later signal that does not stop the node by itself. */
export function onOtherSignal(listener: (line: string) => void): void {
  tell = listener;
}

/** Whether an input or output of the process is a terminal that is still open. */
function isOnTerminal(): boolean {
  return [0, 1, 2].some((descriptor) => isatty(descriptor));
}

/**
 * Ends the process with code 0 on a signal to stop, as long as there is nothing to close. The first process of a container
 * ignores signals that it does not handle.
 *
 * @returns Ends this, so that others can handle the signals.
 */
export function exitOnStopSignals(): () => void {
  const exit = (): void => {
    process.exit(0);
  };
  stopSignals.forEach((signal) => process.once(signal, exit));
  return () => {
    stopSignals.forEach((signal) => process.off(signal, exit));
  };
}

/**
 * Calls `stop` on the first signal to stop, and then ends the process with code 0. Nest's `enableShutdownHooks` would not do, because
 * a node has no application while it rejoins or recovers.
 *
 * @param timeoutMs - The process ends after this long, even if a client or the storage still holds `stop` up.
 */
export function shutDownOnSignals(stop: () => Promise<void>, logger: ConsoleLogger, timeoutMs: number): void {
  const firstSignal = new Promise<NodeJS.Signals>((resolve) => {
    stopSignals.forEach((signal) => process.on(signal, resolve));
  });
  void firstSignal.then(async (signal) => {
    logger.log(`shutting down on ${signal}`, 'Node');
    process.once('exit', () => {
      logger.log('stopped', 'Node');
    });
    setTimeout(() => {
      logger.warn(`connections are still open after ${timeoutMs} ms: they are closed`, 'Node');
      exitProcess(0, logger);
    }, timeoutMs).unref();
    await stop();
    await FileQueue.drainAll();
    exitProcess(0, logger);
  });
}

/** A script of npm that starts this program and nothing else. */
const npmScript = /^(?:'?raftd'?|node [^&|;]*dist[/\\]main\.js)(?: [^&|;]*)?$/;

/**
 * Stops the node when the shell ends that `npx raftd` or `npm start` runs it in.
 *
 * npm sends a signal only to that shell, which ends without telling the node. The node would keep running unnoticed, with its
 * ports and its data. A shell that runs other commands too may end while the node runs.
 */
export function stopWithShellOfNpm(): void {
  if (!npmScript.test(process.env.npm_lifecycle_script ?? '')) {
    return;
  }
  const shell = process.ppid;
  // No system tells a child that its parent has ended, so this looks twice a second.
  const timer = setInterval(() => {
    if (process.ppid !== shell) {
      clearInterval(timer);
      process.kill(process.pid, 'SIGTERM');
    }
  }, 500);
  timer.unref();
}
