import type { KeyScope } from '../commands/auth-commands.js';
import { folderOf } from './folder-listing.js';
import { rangeOf } from './key-view.js';
import { fromOrderedForm, successorOf, toOrderedForm } from './records/key-order.js';
import type { VersionedMap } from './records/versioned-map.js';

/** Keys or whole leaves that one page visits, which takes about two milliseconds. */
const groupsPerPageMax = 4000;

/** One key, or all keys with a prefix. */
export type UsageScope = KeyScope;

export interface UsageRequest {
  /** A key's folder ends with the first delimiter after the prefix. */
  readonly prefix: string;
  readonly delimiter: string;
  /** The keys to count. All have the prefix. */
  readonly scope: UsageScope;
  /** The page begins after this key; null: at the first. */
  readonly after: string | null;
}

/** Consecutive keys of one folder; null stands for keys directly under the prefix. */
export interface UsageRun {
  readonly folder: string | null;
  keys: number;
  bytes: number;
}

export interface UsagePage {
  /** In byte order. The next page may continue the last one. */
  readonly runs: readonly UsageRun[];
  /** The last key that was counted, if more may follow. */
  readonly next: string | null;
}

/** Counts a bounded part of a scope by folder. A large folder is counted by the leaves of the index. */
export function usagePage(records: VersionedMap, { prefix, delimiter, scope, after }: UsageRequest): UsagePage {
  const forms = { prefix: toOrderedForm(prefix), delimiter: toOrderedForm(delimiter) };
  const range =
    'key' in scope
      ? { from: toOrderedForm(scope.key), until: successorOf(toOrderedForm(scope.key)) }
      : rangeOf({ prefix: scope.prefix, after });
  const isOneFolder = (first: string, last: string): boolean => {
    const folder = folderOf(first, forms);
    return folder !== null && last.startsWith(folder);
  };
  const runs: UsageRun[] = [];
  let run: UsageRun | undefined;
  let visited = 0;
  for (const { lastForm, keys, bytes } of records.groupsIn(range, isOneFolder)) {
    const key = fromOrderedForm(lastForm);
    const folder = folderOf(key, { prefix, delimiter });
    if (run?.folder !== folder) {
      run = { folder, keys: 0, bytes: 0 };
      runs.push(run);
    }
    run.keys += keys;
    run.bytes += bytes;
    visited += 1;
    if (visited === groupsPerPageMax) {
      return { runs, next: key };
    }
  }
  return { runs, next: null };
}
