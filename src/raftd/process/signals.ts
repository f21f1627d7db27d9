import type { ConsoleLogger } from '@nestjs/common';
import { FileQueue } from '../../shared/io/file-queue.js';
import { exitProcess } from './exit-process.js';

const stopSignals = ['SIGTERM', 'SIGINT'] as const;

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
