import 'reflect-metadata';
import type { ConsoleLogger } from '@nestjs/common';
import { Logger } from '@nestjs/common';
import type { Settings } from '../platform/config/table/settings.js';
import { exitCodeOf } from './exit-codes.js';
import { exitProcess } from './process/exit-process.js';
import { onLostReader, unblockTerminals } from '../platform/process/stdio-errors.js';
import { createLogger } from '../platform/process/node-logger.js';
import { NodeSupervisor } from './node-supervisor.js';
import { onOtherSignal } from '../shared/io/signals.js';
import { shutDownOnSignals } from './process/signals.js';

/** Runs one node as this process, which exits when the node stops or fails. */
export function runNode(settings: Settings): void {
  unblockTerminals();
  const logger = createLogger(settings);
  Logger.overrideLogger(logger);
  onOtherSignal((line) => {
    logger.log(line, 'Node');
  });
  onLostReader((output, error) => {
    const text = `${output} cannot be written (${error.message}): the node continues, and these lines of its log are lost`;
    // The other output may still have a reader: errors go to stderr, warnings to stdout.
    logger[output === 'stdout' ? 'error' : 'warn'](text, 'Node');
  });
  process.on('uncaughtException', (error) => {
    // This is a bug, and the stack says where.
    stopWith(logger, error, error.stack);
  });
  const node = NodeSupervisor.start({ settings, logger, isEmbedded: false });
  shutDownOnSignals(() => node.stop(), logger, settings.shutdownTimeoutMs);
  void node.whenFailed.then((error) => {
    stopWith(logger, error);
  });
}

/** Ends the process with a last line that says why, and an exit code for the kind of reason. */
function stopWith(logger: ConsoleLogger, error: unknown, stack?: string): void {
  const { exitCode, line } = exitCodeOf(error);
  logger.fatal(line, stack, 'Node');
  exitProcess(exitCode, logger);
}
