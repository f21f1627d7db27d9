import { isDeepStrictEqual } from 'node:util';
import { Logger } from '@nestjs/common';
import type { Item } from '../../../../../src/shared/protocol/answers.js';
import { HungFileError } from '../../../../../src/shared/io/file-queue.js';
import { RaftdbClient } from '../../client.js';
import type { ClientOptions } from '../../client.js';
import { hasCode } from '../../errors.js';
import { BackgroundLoop } from '../../lifetime/background-loop.js';
import { asSentence, messageOf } from '../../message-of.js';
import type { CallOptions } from '../../requests/call.js';
import { isInterruption } from '../../requests/verdict.js';
import { entriesBelow, treeBelow } from '../../values/key-tree.js';
import { namesOf } from '../followed-keys.js';
import { formatOf, lifecycleOf } from '../mock-client.js';
import { checked } from './checked.js';
import { ConfigCopy } from './config-copy.js';
import { isDocument, nameOf } from './config-options.js';
import type { ConfigOptions, StoredConfigOptions, StoredDocumentOptions } from './config-options.js';
import type { StartValues } from './config-source.js';
import { newestValid, readDocument } from './document-versions.js';
import type { Version } from './document-versions.js';
import { ValidKeys } from './valid-keys.js';
import { writesOf } from './writes.js';

const defaultTimeoutMs = 10_000;

const logger = new Logger('Raftdb');

/** Null if the application is to start without the store. */
type Loaded<Values> = (StartValues<Values> & Required<Pick<StartValues<Values>, 'taken'>>) | null;

/** Reads what is stored, and does what `whenUnreachable` says if no node answers. */
export async function valuesAtStart<Values>(
  client: RaftdbClient,
  options: ConfigOptions<Values>,
): Promise<StartValues<Values>> {
  checkConfigOptions(options);
  const start = await (isDocument(options) ? loadDocument(client, options) : loadFolder(client, options));
  if (start === null) {
    const stored = await substitute(client, options);
    return { values: await checked(stored, options), stored };
  }
  await keepCopy(client, options, start.taken);
  return start;
}

function checkConfigOptions(options: ConfigOptions<unknown>): void {
  const { prefix } = options as Partial<StoredConfigOptions<unknown>>;
  if (isDocument(options) === (prefix !== undefined)) {
    throw new TypeError("A configuration needs either a key, such as 'config/shop', or a prefix, such as 'config/'.");
  }
  if (prefix !== undefined && !/(^|\/)$/.test(prefix)) {
    throw new Error(`A configuration prefix must end with a slash: ${prefix}/`);
  }
  if (!['fallback', 'fail', undefined].includes(options.whenInvalid)) {
    throw new TypeError("whenInvalid must be 'fallback' or 'fail'.");
  }
  if (options.whenUnreachable === 'copy') {
    // An outage would be too late to find out.
    copyFileOf(options);
  }
}

/** The newest valid version, or else the copy. @throws Why the current document cannot be used, if there is neither. */
async function loadDocument<Values>(
  client: RaftdbClient,
  options: StoredDocumentOptions<Values>,
): Promise<Loaded<Values>> {
  const choice = await read(client, options, (call) => readDocument(client, options, call));
  if (choice === null) {
    return null;
  }
  const isUnknown = choice.isUnknown === true;
  const used = choice.valid ?? (await newestValid(substitutes(client, options, isUnknown), options)).valid;
  if (used === null) {
    throw choice.error;
  }
  const { values, value: stored, revision } = used;
  const error = isUnknown && isDeepStrictEqual(stored, {}) ? null : choice.error;
  if (error !== null) {
    requireFallback(options, error);
    const source = revision === undefined ? `the copy in ${copyFileOf(options)}` : `revision ${revision}`;
    logger.error(
      `Starting with the last valid version of ${namesOf([options.key])}, from ${source}. ${messageOf(error)}`,
    );
  }
  return { values, stored, taken: new Map([[options.key, stored]]), error };
}

/** @throws The error, if the application must not start with earlier values. */
function requireFallback({ whenInvalid }: ConfigOptions<unknown>, error: unknown): void {
  if (whenInvalid === 'fail') {
    throw error;
  }
}

/** A key that the store does not know counts as `{}`. The copy comes first, because it shows that the key once had a value. */
async function* substitutes(
  client: RaftdbClient,
  options: ConfigOptions<unknown>,
  isUnknown: boolean,
): AsyncGenerator<Version, void> {
  if (options.copyFile !== undefined) {
    yield {
      value: await copyOf(client, options)
        .read()
        .catch(() => undefined),
    };
  }
  if (isUnknown) {
    yield { value: {} };
  }
}

async function loadFolder<Values>(client: RaftdbClient, options: StoredConfigOptions<Values>): Promise<Loaded<Values>> {
  const found = await read(client, options, async (call) => {
    const items: Item[] = [];
    for await (const item of client.list(options.prefix, call)) {
      items.push(item);
    }
    return items;
  });
  if (found === null) {
    return null;
  }
  const { values, taken } = await validPart(client, options, found);
  return { values, stored: treeBelow(options.prefix, taken), taken };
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
    requireFallback(options, error);
    const keys = await validCopy(client, options, stored.keys()).catch(() => {
      throw error;
    });
    const revisions = new Map(items.map(({ key, modRevision }) => [key, modRevision]));
    await keys.update(
      stored,
      writesOf([...stored.keys(), ...keys.taken.keys()], (key) => revisions.get(key)),
    );
    logger.error(
      `${asSentence(messageOf(error))} Starting with the last valid values of ${namesOf(keys.withheldKeys)}.`,
    );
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
  const tree = await copyOf(client, options).read();
  const entries = entriesBelow(prefix, tree, storedKeys);
  return new ValidKeys(options, entries, await checked(treeBelow(prefix, entries), options));
}

/** @returns Null if the application is to start without the store. */
function read<Result>(
  client: RaftdbClient,
  options: ConfigOptions<unknown>,
  request: (call: CallOptions) => Promise<Result>,
): Promise<Result | null> {
  const { whenUnreachable = 'fail', timeoutMs = defaultTimeoutMs } = options;
  const name = nameOf(options);
  const scope = lifecycleOf(client).requests.child();
  const loop = new BackgroundLoop(scope, { kind: 'configuration', name });
  return scope.run(async () => {
    for (;;) {
      try {
        return await request({ timeoutMs });
      } catch (error) {
        if (!isInterruption(error) || whenUnreachable === 'fail') {
          throw error;
        }
        // A store that asks for patience is there, and has the values.
        const action = error.status === 429 || hasCode(error, 'OVERLOADED') ? 'wait' : whenUnreachable;
        const next = {
          wait: 'Waiting.',
          empty: 'Starting without them.',
          copy: 'Starting with the last known values.',
        };
        logger.warn(`The values of ${name} cannot be read: ${asSentence(messageOf(error))} ${next[action]}`);
        if (action !== 'wait') {
          return null;
        }
        await loop.recover(error, scope);
      }
    }
  });
}

/** The values to begin with while the store cannot be reached. */
async function substitute(client: RaftdbClient, options: ConfigOptions<unknown>): Promise<unknown> {
  if (options.whenUnreachable !== 'copy') {
    return {};
  }
  const file = copyFileOf(options);
  try {
    return await copyOf(client, options).read();
  } catch (cause) {
    const reason = cause instanceof HungFileError ? cause.message : `there is no copy of its configuration in ${file}`;
    throw new Error(`The store cannot be reached, and ${reason}.`, { cause });
  }
}

/** Keeps values for the next start, all of them or the former ones. The application goes on where that fails. */
export async function keepCopy(
  client: RaftdbClient,
  options: ConfigOptions<unknown>,
  taken: ReadonlyMap<string, unknown>,
): Promise<void> {
  if (options.copyFile === undefined) {
    return;
  }
  try {
    await copyOf(client, options).write([...taken]);
  } catch (error) {
    logger.error(`The last known configuration cannot be saved: ${messageOf(error)}`);
  }
}

function copyOf(client: RaftdbClient, options: ConfigOptions<unknown>): ConfigCopy {
  return new ConfigCopy(copyFileOf(options), options, formatOf(client));
}

function copyFileOf({ copyFile }: ConfigOptions<unknown>): string {
  if (copyFile === undefined) {
    throw new Error("whenUnreachable: 'copy' needs a copyFile.");
  }
  return copyFile;
}

/**
 * Returns a loader for `@nestjs/config` that reads the stored values once, at startup. It creates its own client, so it
 * takes {@link ClientOptions} together with {@link StoredDocumentOptions} or {@link StoredConfigOptions}.
 *
 * ```ts
 * ConfigModule.forRoot({ isGlobal: true, load: [storedConfig({ endpoints: 'localhost:8091', key: 'config/shop' })] });
 * ```
 */
export function storedConfig<Values extends object = Record<string, unknown>>(
  options: ClientOptions & ConfigOptions<Values>,
): () => Promise<Values> {
  return async () => {
    const { key, prefix, schema, whenUnreachable, whenInvalid, copyFile, ...client } = {
      key: null,
      prefix: null,
      ...options,
    };
    const store = new RaftdbClient(client);
    try {
      return (await valuesAtStart(store, options)).values;
    } finally {
      await store.close();
    }
  };
}
