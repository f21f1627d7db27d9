import type { RaftdbClient } from '../../client.js';
import { hasCode } from '../../errors.js';
import type { HistoryOptions } from '../../reader.js';
import type { CallOptions } from '../../requests/call.js';
import { lacks } from '../mock-client.js';
import { checked } from './checked.js';
import type { StoredDocumentOptions } from './config-options.js';

/** How many versions are tried, including the current one and deletions. */
export const versionsMax = 10;

export interface Version {
  readonly revision?: number;
  /** Undefined for a deletion. */
  readonly value?: unknown;
}

/** Both members are null if there is no version at all. */
export interface Choice<Values> {
  readonly valid: (Version & { readonly values: Values }) | null;
  /** Why the newest version cannot be used; null if it can. */
  readonly error: unknown;
}

interface StoredChoice<Values> extends Choice<Values> {
  /** The key has neither a value nor a history. It was never written, or the store has forgotten it. */
  readonly isUnknown?: boolean;
}

/** The newest valid version in the store. @throws RaftdbError */
export async function readDocument<Values>(
  client: RaftdbClient,
  options: StoredDocumentOptions<Values>,
  call: CallOptions,
): Promise<StoredChoice<Values>> {
  const value = await client.get(options.key, call);
  const current = await newestValid([{ value }], options);
  if (current.valid !== null) {
    return current;
  }
  const past = await newestValid(storedVersions(client, options.key, call), options);
  if (past.valid !== null || past.error !== null) {
    return past;
  }
  return { ...current, isUnknown: value === undefined };
}

/** @param versions - Newest first. @throws Only what reading them throws. */
export async function newestValid<Values>(
  versions: Iterable<Version> | AsyncIterable<Version>,
  options: StoredDocumentOptions<Values>,
): Promise<Choice<Values>> {
  let error: unknown = null;
  for await (const version of versions) {
    if (version.value === undefined) {
      error ??= new Error(`The configuration ${JSON.stringify(options.key)} does not exist or was deleted.`);
      continue;
    }
    try {
      return { valid: { ...version, values: await checked(version.value, options) }, error };
    } catch (thrown) {
      error ??= thrown;
    }
  }
  return { valid: null, error };
}

/** The last versions of a key, newest first. A read at a past revision would miss those that have outlasted the shared history. */
export async function* storedVersions(
  client: RaftdbClient,
  key: string,
  options: HistoryOptions,
): AsyncGenerator<Version, void> {
  if (lacks(client, 'history')) {
    return;
  }
  let count = 0;
  try {
    for await (const version of client.history(key, { ...options, pageSize: versionsMax })) {
      yield version;
      count += 1;
      if (count === versionsMax) {
        return;
      }
    }
  } catch (error) {
    if (!hasCode(error, 'KEY_NOT_FOUND')) {
      throw error;
    }
  }
}
