import { readFile, rename, writeFile } from 'node:fs/promises';
import { Logger } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import type { ClientOptions } from '../client.js';
import { messageOf } from '../message-of.js';
import { pause } from '../pause.js';
import { isOutage } from '../requester.js';
import { checked } from './config-options.js';
import type { StoredConfigOptions } from './config-options.js';
import { treeBelow } from './config-tree.js';

const defaultTimeoutMs = 10_000;

const logger = new Logger('Raftdb');

/** Pause between two attempts to reach the store, in milliseconds. */
const retryPauseMs = 1000;

/** The values with which an application starts, and what they were made of. */
export interface StartValues<Values> {
  readonly values: Values;
  readonly stored: unknown;
}

/** Reads what is stored, and does what `whenUnreachable` says if no node answers. */
export async function valuesAtStart<Values>(
  client: RaftdbClient,
  options: StoredConfigOptions<Values>,
): Promise<StartValues<Values>> {
  if (!/(^|\/)$/.test(options.prefix)) {
    throw new Error(`A configuration prefix must end with a slash: ${options.prefix}/`);
  }
  if (options.whenUnreachable === 'copy') {
    // An outage would be too late to find out.
    copyFileOf(options);
  }
  const found = await read(client, options);
  const stored = found ?? (await substitute(options));
  const values = await checked(stored, options);
  if (found !== null) {
    await keepCopy(options, stored);
  }
  return { values, stored };
}

/** @returns Null if the application is to start without the store. */
async function read(client: RaftdbClient, options: StoredConfigOptions<unknown>): Promise<object | null> {
  const { whenUnreachable = 'fail', timeoutMs = defaultTimeoutMs, prefix } = options;
  for (;;) {
    try {
      const entries: [string, unknown][] = [];
      for await (const { key, value } of client.list(prefix, { timeoutMs })) {
        entries.push([key, value]);
      }
      return treeBelow(prefix, entries);
    } catch (error) {
      if (!isOutage(error) || whenUnreachable === 'fail') {
        throw error;
      }
      const next = { wait: 'Waiting.', empty: 'Starting without them.', copy: 'Starting with the last known values.' };
      logger.warn(`The values of ${prefix} cannot be read: ${error.message} ${next[whenUnreachable]}`);
      if (whenUnreachable !== 'wait') {
        return null;
      }
      await pause(retryPauseMs);
    }
  }
}

/** The values to begin with while the store cannot be reached. */
async function substitute(options: StoredConfigOptions<unknown>): Promise<unknown> {
  if (options.whenUnreachable !== 'copy') {
    return {};
  }
  const file = copyFileOf(options);
  try {
    return JSON.parse(await readFile(file, 'utf8')) as unknown;
  } catch (cause) {
    throw new Error(`The store cannot be reached, and there is no copy of its configuration in ${file}.`, { cause });
  }
}

/** Keeps values for the next start, all of them or the former ones. The application goes on where that fails. */
export async function keepCopy({ copyFile }: StoredConfigOptions<unknown>, stored: unknown): Promise<void> {
  if (copyFile === undefined) {
    return;
  }
  // Several copies of the program can share a folder.
  const draft = `${copyFile}.${process.pid}`;
  try {
    await writeFile(draft, JSON.stringify(stored), { mode: 0o600, flush: true });
    await rename(draft, copyFile);
  } catch (error) {
    logger.error(`The last known configuration cannot be saved: ${messageOf(error)}`);
  }
}

function copyFileOf({ copyFile }: StoredConfigOptions<unknown>): string {
  if (copyFile === undefined) {
    throw new Error("whenUnreachable: 'copy' needs a copyFile.");
  }
  return copyFile;
}

/**
 * Makes a loader for `@nestjs/config` of the values that are stored when the application starts:
 *
 * ```ts
 * ConfigModule.forRoot({ isGlobal: true, load: [storedConfig({ endpoints: 'localhost:8091', prefix: 'config/' })] });
 * ```
 */
export function storedConfig<Values extends object = Record<string, unknown>>(
  options: ClientOptions & StoredConfigOptions<Values>,
): () => Promise<Values> {
  return async () => {
    const { prefix, schema: _schema, whenUnreachable: _when, copyFile: _file, ...client } = options;
    const store = new RaftdbClient(client);
    try {
      return (await valuesAtStart(store, options)).values;
    } finally {
      await store.close();
    }
  };
}
