import { Logger } from '@nestjs/common';
import type { Item } from '../../../../src/api/answers.js';
import { RaftdbClient } from '../client.js';
import type { ClientOptions } from '../client.js';
import { hasCode } from '../errors.js';
import { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import { messageOf } from '../message-of.js';
import { isInterruption } from '../requests/verdict.js';
import { ConfigCopy } from './config-copy.js';
import type { Entries } from './config-copy.js';
import { checked } from './config-options.js';
import type { StoredConfigOptions } from './config-options.js';
import { entriesBelow, treeBelow } from '../values/key-tree.js';
import { namesOf } from './followed-keys.js';
import { formatOf, lifecycleOf } from './mock-client.js';
import { ValidKeys, writesOf } from './valid-keys.js';

const defaultTimeoutMs = 10_000;

const logger = new Logger('Raftdb');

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
  const found = await lifecycleOf(client)
    .requests.child()
    .run((scope) => read(client, scope, options));
  if (found === null) {
    const stored = await substitute(client, options);
    return { values: await checked(stored, options), stored };
  }
  const { values, taken } = await validPart(client, options, found);
  await keepCopy(client, options, [...taken]);
  return { values, stored: treeBelow(options.prefix, taken) };
}

/** The stored keys. If they are invalid, the last valid copy with the writes that fit it. @throws Why they are invalid, without such a copy. */
async function validPart<Values>(
  client: RaftdbClient,
  options: StoredConfigOptions<Values>,
  items: readonly Item[],
): Promise<Pick<ValidKeys<Values>, 'values' | 'taken'>> {
  const stored = new Map(items.map(({ key, value }) => [key, value]));
  try {
    return { values: await checked(treeBelow(options.prefix, stored), options), taken: stored };
  } catch (error) {
    const keys = await validCopy(client, options, stored.keys()).catch(() => {
      throw error;
    });
    const revisions = new Map(items.map(({ key, modRevision }) => [key, modRevision]));
    await keys.update(
      stored,
      writesOf([...stored.keys(), ...keys.taken.keys()], (key) => revisions.get(key)),
    );
    logger.error(`${messageOf(error)} Starting with the last valid values of ${namesOf(keys.withheldKeys)}.`);
    return keys;
  }
}

/** @throws Error if there is no copy, or it does not fit the schema. */
async function validCopy<Values>(
  client: RaftdbClient,
  options: StoredConfigOptions<Values>,
  storedKeys: Iterable<string>,
): Promise<ValidKeys<Values>> {
  const { prefix } = options;
  const tree = await new ConfigCopy(copyFileOf(options), prefix, formatOf(client)).read();
  const entries = entriesBelow(prefix, tree, storedKeys);
  return new ValidKeys(options, entries, await checked(treeBelow(prefix, entries), options));
}

/** @returns Null if the application is to start without the store. */
async function read(
  client: RaftdbClient,
  scope: Scope,
  options: StoredConfigOptions<unknown>,
): Promise<readonly Item[] | null> {
  const { whenUnreachable = 'fail', timeoutMs = defaultTimeoutMs, prefix } = options;
  const loop = new BackgroundLoop(scope, { kind: 'configuration', name: prefix });
  for (;;) {
    try {
      const items: Item[] = [];
      for await (const item of client.list(prefix, { timeoutMs })) {
        items.push(item);
      }
      return items;
    } catch (error) {
      if (!isInterruption(error) || whenUnreachable === 'fail') {
        throw error;
      }
      // A store that asks for patience is there, and has the values.
      const action = error.status === 429 || hasCode(error, 'OVERLOADED') ? 'wait' : whenUnreachable;
      const next = { wait: 'Waiting.', empty: 'Starting without them.', copy: 'Starting with the last known values.' };
      logger.warn(`The values of ${prefix} cannot be read: ${messageOf(error)} ${next[action]}`);
      if (action !== 'wait') {
        return null;
      }
      await loop.recover(error, scope);
    }
  }
}

/** The values to begin with while the store cannot be reached. */
async function substitute(client: RaftdbClient, options: StoredConfigOptions<unknown>): Promise<unknown> {
  if (options.whenUnreachable !== 'copy') {
    return {};
  }
  const file = copyFileOf(options);
  try {
    return await new ConfigCopy(file, options.prefix, formatOf(client)).read();
  } catch (cause) {
    throw new Error(`The store cannot be reached, and there is no copy of its configuration in ${file}.`, { cause });
  }
}

/** Keeps values for the next start, all of them or the former ones. The application goes on where that fails. */
export async function keepCopy(
  client: RaftdbClient,
  { copyFile, prefix }: StoredConfigOptions<unknown>,
  entries: Entries,
): Promise<void> {
  if (copyFile === undefined) {
    return;
  }
  try {
    await new ConfigCopy(copyFile, prefix, formatOf(client)).write(entries);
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
