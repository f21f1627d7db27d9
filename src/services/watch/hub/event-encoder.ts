import type { DeletionReason, RangeItem, StoredValue } from '../../../state-machine/index.js';

/** How a protocol encodes events. */
export interface EventFormat {
  /** Unique among formats: watchers with the same name share encoded bytes. */
  readonly name: string;
  /** @param partBytesMax - A revision with more bytes is split into several events. */
  createEncoder(contents: EventContents, partBytesMax: number): EventEncoder;
}

/** What each change contains. */
export interface EventContents {
  /** Whether each change has the former value. */
  readonly hasPrevious: boolean;
  /** Whether values are left out. */
  readonly keysOnly: boolean;
}

/** Collects events as bytes, one for each revision. */
export interface EventEncoder {
  /** The id of the last event that has one. */
  readonly lastId: number | null;
  /** The revision of which parts were written, but not the last one; null: none. */
  readonly openRevision: number | null;
  /** Bytes of the events so far. */
  readonly size: number;
  /** Whether everything that was added has been taken. */
  readonly isEmpty: boolean;
  /** Continues a revision of which another writer has written parts. */
  reopen(revision: number | null): void;
  /**
   * Adds a change of the open revision, or opens one.
   *
   * @returns `marked`: if the revision becomes long, its first event ends here. `full`: an event ends here, or with the marked
   *   change, and whatever came after that one has to be added again.
   */
  add(revision: number, change: EventChange): 'fits' | 'marked' | 'full';
  /** Ends the open revision, if there is one. */
  close(): void;
  /** Forgets the open revision, and all events that were not taken. */
  discard(): void;
  /** Writes present keys. Their events have no id, since the rest is still to come. */
  present(revision: number, items: readonly RangeItem[]): void;
  /** @param id - Null: the event is no place from which a reader can go on. @param data - A JSON object. */
  event(name: string, id: number | null, data: string): void;
  /** All events so far. */
  take(): Uint8Array;
}

/** A change of one key. */
export interface EventChange {
  readonly key: string;
  /** Null: it was deleted. */
  readonly stored: StoredValue | null;
  /** Why it was deleted; null if it was not. Missing for keys that are shown as they are. */
  readonly reason?: DeletionReason | null;
  /** Null: it was new. Missing for keys that are shown as they are. */
  readonly former?: StoredValue | null;
}
