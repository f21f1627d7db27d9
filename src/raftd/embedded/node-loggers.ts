import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { EventEmitter } from 'node:events';
import { ConsoleLogger, Logger } from '@nestjs/common';
import type { LogLevel, LoggerService } from '@nestjs/common';

/** The logger of the node that the running code belongs to. */
const loggerOfNode = new AsyncLocalStorage<ConsoleLogger>();

/**
 * Nest has one logger for the whole process, which can contain several nodes and a program with its own log. This logger passes each
 * line of a node to the logger of that node, and all other lines to the logger that Nest had before.
 */
class SharedLogger extends ConsoleLogger {
  /** Undefined if the program does not log through Nest. */
  programLogger: LoggerService | undefined;

  override log(message: unknown, ...rest: unknown[]): void {
    this.current?.log(message, ...rest);
  }

  override error(message: unknown, ...rest: unknown[]): void {
    this.current?.error(message, ...rest);
  }

  override warn(message: unknown, ...rest: unknown[]): void {
    this.current?.warn(message, ...rest);
  }

  override debug(message: unknown, ...rest: unknown[]): void {
    this.current?.debug?.(message, ...rest);
  }

  override verbose(message: unknown, ...rest: unknown[]): void {
    this.current?.verbose?.(message, ...rest);
  }

  override fatal(message: unknown, ...rest: unknown[]): void {
    this.current?.fatal?.(message, ...rest);
  }

  override isLevelEnabled(level: LogLevel): boolean {
    const { current } = this;
    return current instanceof ConsoleLogger ? current.isLevelEnabled(level) : current !== undefined;
  }

  private get current(): LoggerService | undefined {
    return loggerOfNode.getStore() ?? this.programLogger;
  }
}

/** Reads the current logger of Nest, which only subclasses can see. */
class NestLogger extends Logger {
  static current(): LoggerService | undefined {
    return this.staticInstanceRef;
  }
}

const shared = new SharedLogger();

/** Node runs the events of an accepted connection outside of any context. Those of a node's servers belong to that node. */
subscribe('net.server.socket', (message) => {
  if (loggerOfNode.getStore() !== undefined) {
    const { socket } = message as { readonly socket: EventEmitter };
    socket.emit = AsyncResource.bind(socket.emit.bind(socket));
  }
});

/**
 * Runs `start`. It and everything that it starts log to `logger`.
 *
 * @param start - Receives the logger to pass to Nest.
 */
export function withLogger<T>(logger: ConsoleLogger, start: (shared: ConsoleLogger) => T): T {
  const before = NestLogger.current();
  if (before !== shared) {
    shared.programLogger = before;
  }
  return loggerOfNode.run(logger, start, shared);
}
