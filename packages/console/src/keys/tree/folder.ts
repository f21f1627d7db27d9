import type { FolderPage } from 'raftdb-client';
import { compareNames } from '../names.js';

export type Mark = 'new' | 'changed' | 'deleted';

export interface Entry {
  readonly kind: 'folder' | 'key';
  /** The whole key or prefix. */
  readonly name: string;
  readonly modRevision?: number;
  readonly expires?: boolean;
  readonly mark?: Mark | undefined;
  readonly markedMs?: number;
}

/** How long a change stays marked. */
export const markMs = 6000;

/** One page of an open folder, with the differences between its listings marked. */
export class Folder {
  /** In the order of the store, including those that were just deleted. */
  entries: readonly Entry[] = [];
  next: string | null = null;
  /** Of the last listing; null before the first. */
  revision: number | null = null;

  /** @param trail - The cursors that led to this page. */
  constructor(
    readonly prefix: string,
    readonly trail: readonly string[] = [],
  ) {}

  update(page: FolderPage, nowMs: number): void {
    const listed = [
      ...page.prefixes.map((name): Entry => ({ kind: 'folder', name })),
      ...page.items.map(({ key, modRevision, lease, remainingMs }): Entry => ({
        kind: 'key',
        name: key,
        modRevision,
        expires: (lease ?? remainingMs) !== undefined,
      })),
    ].sort(byName);
    this.entries = this.revision === null ? listed : this.compared(listed, page.next, nowMs);
    this.next = page.next;
    this.revision = page.revision;
  }

  expireMarks(nowMs: number): void {
    this.entries = this.entries.flatMap((entry) => {
      if (entry.mark === undefined || nowMs - (entry.markedMs ?? 0) < markMs) {
        return [entry];
      }
      return entry.mark === 'deleted' ? [] : [{ ...entry, mark: undefined }];
    });
  }

  /** An entry that only moved across the end of the page is neither new nor deleted. */
  private compared(listed: readonly Entry[], next: string | null, markedMs: number): Entry[] {
    const before = new Map(this.entries.map((entry) => [entry.name, entry]));
    const oldEnd = this.next === null ? undefined : this.entries.findLast(({ mark }) => mark !== 'deleted');
    const present = listed.map((entry): Entry => {
      const old = before.get(entry.name);
      before.delete(entry.name);
      if (old === undefined || old.mark === 'deleted') {
        return isUpTo(entry, oldEnd) ? { ...entry, mark: 'new', markedMs } : entry;
      }
      return old.modRevision === entry.modRevision ? old : { ...entry, mark: 'changed', markedMs };
    });
    const deleted = [...before.values()]
      .filter((entry) => isUpTo(entry, next === null ? undefined : listed.at(-1)))
      .slice(-deletedEntriesMax)
      .map((entry): Entry => (entry.mark === 'deleted' ? entry : { ...entry, mark: 'deleted', markedMs }));
    return [...present, ...deleted].sort(byName);
  }
}

/** A busy queue would otherwise bury its keys under the deleted ones. */
const deletedEntriesMax = 20;

function byName(one: Entry, other: Entry): number {
  return compareNames(one.name, other.name);
}

function isUpTo(entry: Entry, end: Entry | undefined): boolean {
  return end === undefined || byName(entry, end) <= 0;
}
