import { textBytes } from '../../shared/lib/bytes.js';
import type { RangeItem, RangeRequest, RangeResult, StoredValue } from '../commands/results.js';
import { jsonLength } from '../json/value-json.js';
import { endOfPrefix, fromOrderedForm, successorOf, toOrderedForm } from './records/key-order.js';

/** Most keys that one page skips because they did not exist at its revision. */
const skippedPerPageMax = 10_000;

/** Most folders of one page. Each costs a search, which decodes several keys. */
const foldersPerPageMax = 10_000;

/** Towards both limits, a key counts once for each this many characters. */
const countedLength = 50;

/** `limit` counts keys and folders. If `after` is a folder, the page begins after all keys in it. */
export interface FolderRequest extends RangeRequest {
  /** Not empty. A key's folder ends with the first delimiter after the prefix. */
  readonly delimiter: string;
}

/** `next` can be a folder, or a key that did not exist. */
export interface FolderResult extends RangeResult {
  /** The folders, in byte order. */
  readonly prefixes: readonly string[];
}

/** Iterates over forms (see key-order.ts) in order, from `first` on. */
export type FormsFrom = (first: string) => Iterator<readonly [form: string, ...unknown[]]>;

/** The keys at one revision. */
export interface ListedKeys {
  /** Together they have every key of that revision, and may have others. */
  readonly sources: readonly FormsFrom[];
  readonly get: (key: string) => StoredValue | undefined;
}

/** A page of the keys and folders directly under a prefix. A folder costs one search, however many keys it has. */
export function listFolder(keys: ListedKeys, request: FolderRequest, skippedMax = skippedPerPageMax): FolderResult {
  const { limit, bytesMax = Infinity } = request;
  const items: RangeItem[] = [];
  const prefixes: string[] = [];
  let last: string | null = null;
  let bytes = 0;
  let skipped = 0;
  let searched = 0;
  const isFull = (): boolean => items.length + prefixes.length >= limit || searched >= foldersPerPageMax;
  for (const { key, folder, stored } of candidates(keys, request)) {
    const weight = Math.ceil(key.length / countedLength);
    if (stored === undefined) {
      skipped += weight;
      // As `after`, a key that is named like its folder would skip that folder.
      if (skipped >= skippedMax && key !== folder) {
        return { items, prefixes, next: key };
      }
      continue;
    }
    bytes += entryBytes({ key, folder }, stored, request);
    if (isFull() || (last !== null && bytes > bytesMax)) {
      return { items, prefixes, next: last };
    }
    last = folder ?? key;
    if (folder === null) {
      items.push({ key, ...stored });
    } else {
      prefixes.push(folder);
      searched += weight;
    }
  }
  return { items, prefixes, next: null };
}

interface Candidate {
  readonly key: string;
  readonly folder: string | null;
  /** Undefined if the key did not exist. */
  readonly stored: StoredValue | undefined;
}

/** The keys in order. The first key that exists in a folder is the last of that folder. */
function* candidates({ sources, get }: ListedKeys, request: FolderRequest): Generator<Candidate, void> {
  const prefix = toOrderedForm(request.prefix);
  const cursors = sources.map((source) => new FormCursor(source));
  for (let from = firstForm(request); from !== null;) {
    const form = lowestFrom(cursors, from);
    if (form?.startsWith(prefix) !== true) {
      return;
    }
    const key = fromOrderedForm(form);
    const [folder, stored] = [folderOf(key, request), get(key)];
    yield { key, folder, stored };
    from = folder === null || stored === undefined ? successorOf(form) : endOfPrefix(toOrderedForm(folder));
  }
}

/** Null if no form can follow `after`. */
export function firstForm(request: Pick<FolderRequest, 'prefix' | 'after' | 'delimiter'>): string | null {
  const after = request.after ?? '';
  const [prefixForm, afterForm] = [toOrderedForm(request.prefix), toOrderedForm(after)];
  if (afterForm < prefixForm) {
    return prefixForm;
  }
  return folderOf(after, request) === after ? endOfPrefix(afterForm) : successorOf(afterForm);
}

function lowestFrom(cursors: readonly FormCursor[], from: string): string | null {
  let lowest: string | null = null;
  for (const cursor of cursors) {
    const form = cursor.seek(from);
    if (form !== null && (lowest === null || form < lowest)) {
      lowest = form;
    }
  }
  return lowest;
}

function entryBytes(
  { key, folder }: Omit<Candidate, 'stored'>,
  stored: StoredValue,
  { keysOnly }: FolderRequest,
): number {
  return textBytes(folder ?? key) + (folder !== null || keysOnly === true ? 0 : jsonLength(stored));
}

/** Null for a key directly under the prefix. */
export function folderOf(
  key: string,
  { prefix, delimiter }: Pick<FolderRequest, 'prefix' | 'delimiter'>,
): string | null {
  const index = key.indexOf(delimiter, prefix.length);
  return index === -1 ? null : key.slice(0, index + delimiter.length);
}

/** Moves forward through a source, and searches only if one step is not enough. */
class FormCursor {
  private forms: ReturnType<FormsFrom> | null = null;
  private current: string | null = null;

  constructor(private readonly source: FormsFrom) {}

  /** The lowest form that is not below `from`, which must never decrease. */
  seek(from: string): string | null {
    if (this.isBefore(from)) {
      this.step();
    }
    if (this.forms === null || this.isBefore(from)) {
      this.forms = this.source(from);
      this.step();
    }
    return this.current;
  }

  private isBefore(form: string): boolean {
    return this.current !== null && this.current < form;
  }

  private step(): void {
    const next = this.forms?.next();
    this.current = next === undefined || next.done === true ? null : next.value[0];
  }
}
