import 'reflect-metadata';
import { isatty } from 'node:tty';
import { ConsoleLogger } from '@nestjs/common';
import type { ConsoleLoggerOptions, LogLevel } from '@nestjs/common';
import type { Settings } from '../config/table/settings.js';
import { BACKLOG_CHARACTERS_MAX, lostLines } from './stdio-errors.js';

/** Nest's names of the levels, the most important first. Each setting includes those before it. */
const levels: LogLevel[] = ['fatal', 'error', 'warn', 'log', 'debug'];
const levelCounts: Record<Settings['logLevel'], number> = { error: 2, warn: 3, info: 4, debug: 5 };

/** Nest describes itself under these names at every start, which no operator needs. */
const quietContexts = new Set<unknown>([
  'InstanceLoader',
  'RoutesResolver',
  'RouterExplorer',
  'NestFactory',
  'NestApplication',
  'NestMicroservice',
]);

/** Nest logs errors under these names and throws them too, such as a port in use. The node logs them itself. */
const thrownContexts = new Set<unknown>(['NestApplication', 'NestMicroservice']);

/**
 * Logs JSON lines that name their node, or text for people on a terminal.
 *
 * @param isEmbedded - The node runs inside another program, and writes to the console of that.
 */
export function createLogger(
  settings: Pick<Settings, 'logFormat' | 'logLevel' | 'id'>,
  { isEmbedded = false }: { readonly isEmbedded?: boolean } = {},
): ConsoleLogger {
  const isTerminal = isatty(process.stdout.fd);
  const json = isJsonLog(settings);
  return new NodeLogger(settings.id, {
    json,
    colors: !json && isTerminal,
    prefix: settings.id,
    forceConsole: isEmbedded,
    logLevels: levels.slice(0, levelCounts[settings.logLevel]),
  });
}

export function isJsonLog({ logFormat }: Pick<Settings, 'logFormat'>): boolean {
  return logFormat === 'json' || (logFormat === 'auto' && !isatty(process.stdout.fd));
}

export function missingLinesText(count: number): string {
  return `the log could not be written for a while, number of missing lines: ${count}`;
}

class NodeLogger extends ConsoleLogger {
  constructor(
    private readonly nodeId: string,
    options: ConsoleLoggerOptions,
  ) {
    super(options);
  }

  override log(message: unknown, ...rest: unknown[]): void {
    if (!quietContexts.has(rest.at(-1))) {
      super.log(message, ...(rest as [string]));
    }
  }

  override error(message: unknown, ...rest: unknown[]): void {
    if (!thrownContexts.has(rest.at(-1))) {
      super.error(message, ...(rest as [string]));
    }
  }

  protected override printMessages(...line: Parameters<ConsoleLogger['printMessages']>): void {
    const [, , , output = 'stdout'] = line;
    const reportMissing = (count: number): void => {
      super.printMessages([missingLinesText(count)], 'Node', 'warn', output);
    };
    if (lostLines[output].admit(1, reportMissing)) {
      super.printMessages(...line);
    }
  }

  protected override printStackTrace(stack: string): void {
    if (process.stderr.writableLength < BACKLOG_CHARACTERS_MAX) {
      super.printStackTrace(stack);
    }
  }

  /** ISO 8601 with milliseconds, in every locale. */
  protected override getTimestamp(): string {
    return new Date().toISOString();
  }

  protected override getJsonLogObject(
    message: unknown,
    options: Parameters<ConsoleLogger['getJsonLogObject']>[1],
  ): ReturnType<ConsoleLogger['getJsonLogObject']> {
    const { level, pid, timestamp, ...others } = super.getJsonLogObject(message, options);
    // Nest has a name of its own for the level that is called info everywhere else.
    const shownLevel = (level === 'log' ? 'info' : level) as LogLevel;
    const time = new Date(timestamp).toISOString();
    return { level: shownLevel, nodeId: this.nodeId, pid, timestamp, time, ...others };
  }
}
