import type { FollowedChange, KeyValueStore } from '../../../state-machine/index.js';
import type { EventEncoder } from './event-encoder.js';
import type { Position } from './position.js';
import type { EventsInfo, Reader } from './reader.js';
import { matches, scopeOf } from './subscription.js';
import type { Subscription } from './subscription.js';

/** What the hub reads of the store. */
export type FollowedStore = Pick<KeyValueStore, 'read' | 'peek' | 'revision' | 'isBusy'>;

/** How events are joined and cut, in bytes. */
export interface EventSizes {
  /** Events are sent once they have this many. */
  readonly batch: number;
  /** A revision with more is cut into several events. */
  readonly part: number;
}

/** Changes between two looks at the clock. */
const changesPerCheck = 64;

/** Largest number of present keys that are read at a time. */
const keysPerPage = 500;

/** The present keys, which some readers get first. */
interface PresentKeys {
  readonly revision: number;
  /** Keys and prefixes that are still to be read. */
  readonly parts: { readonly prefix: string; readonly isKey: boolean }[];
  after: string | null;
}

/**
 * The changes after a position. To find them takes time in proportion to the changes of the same revision before it, so they
 * are kept from one turn to the next while the store does not change.
 */
interface Unread {
  readonly changes: Generator<FollowedChange, void>;
  readonly revision: number;
  readonly written: number;
}

/** Bytes on their way to the readers. */
export interface Batch {
  readonly bytes: Uint8Array;
  readonly info: EventsInfo;
  readonly waiting: Reader[];
}

/** Readers with the same subscription at the same place in the history. */
export class Stream {
  readonly readers = new Set<Reader>();
  readonly writer: EventEncoder;
  private present: PresentKeys | null = null;
  /** Weak, because it refers to history that the store may drop while a stalled reader holds the stream up. */
  private unread: WeakRef<Unread> | null = null;
  /** The number of changes up to where the first event of a long revision ends: see `EventEncoder.add`. */
  private marked: number | null = null;
  batch: Batch | null = null;

  constructor(
    readonly subscription: Subscription,
    readonly signature: string,
    public position: Position,
    private readonly sizes: EventSizes,
  ) {
    this.writer = subscription.format.createEncoder(subscription, sizes.part);
  }

  /** A stream at the same place, for readers that cannot keep up. */
  fork(): Stream {
    const fork = new Stream(this.subscription, this.signature, this.position.copy(), this.sizes);
    fork.writer.reopen(this.writer.openRevision);
    return fork;
  }

  /** Whether everything that was read is in events that were sent or are on their way. */
  get isIdle(): boolean {
    return this.present === null && this.writer.isEmpty;
  }

  /** Whether readers that have everything of this stream go on like those of another one with the same subscription. */
  isAtCursorOf(other: Stream): boolean {
    return (
      this.batch === null &&
      this.isIdle &&
      other.isIdle &&
      this.writer.openRevision === other.writer.openRevision &&
      this.position.revision === other.position.revision &&
      this.position.skipped === other.position.skipped
    );
  }

  /** Lets the stream begin with the keys as they are at its position. */
  beginWithPresent(): void {
    const { keys, prefixes } = this.subscription;
    const parts = [
      ...prefixes.map((prefix) => ({ prefix, isKey: false })),
      ...keys.map((prefix) => ({ prefix, isKey: true })),
    ];
    this.present = { revision: this.position.revision, parts, after: null };
  }

  /**
   * Reads on, and prepares a batch if there is something to send. The store has everything that was read before.
   *
   * @param isOver - Whether other work has to have its turn.
   * @param until - The last revision to read.
   * @returns Whether it has read everything up to that.
   */
  read(store: FollowedStore, isOver: () => boolean, until = store.revision()): boolean {
    if (this.position.revision < store.read().keyspace.oldestRevision) {
      this.loseTrack(store);
      return true;
    }
    const isAtEnd =
      this.present === null
        ? this.readChanges(store, { until, isOver })
        : this.readPresent(store, { present: this.present, until });
    // In the middle of a revision nothing is sent: readers are always at a place from which they can go on.
    if (isAtEnd || this.writer.size >= this.sizes.batch) {
      this.prepare('changes');
    }
    return isAtEnd;
  }

  /** Tells readers that they have everything up to the position. */
  progress(readers: Iterable<Reader> = this.readers): void {
    const { revision } = this.position;
    this.writer.event('progress', revision, `{"revision":${revision}}`);
    this.prepare('progress', readers);
  }

  private prepare(kind: EventsInfo['kind'], readers: Iterable<Reader> = this.readers): void {
    if (this.writer.size > 0) {
      const isWhole = this.present === null && this.writer.openRevision === null;
      const info = { kind, lastId: isWhole ? this.writer.lastId : null };
      this.batch = { bytes: this.writer.take(), info, waiting: [...readers] };
    }
  }

  /** The history does not reach back to the position, or what comes next was erased: the readers have to read the keys anew. */
  private loseTrack(store: FollowedStore): void {
    const revision = store.revision();
    const { keyspace } = store.read();
    const oldest = keyspace.horizonAfter(0, scopeOf(this.subscription))?.oldest ?? 0;
    this.present = null;
    this.unread = null;
    this.writer.discard();
    this.writer.event('gone', revision, `{"revision":${revision},"oldest":${oldest}}`);
    this.position.finish(revision);
    this.prepare('gone');
  }

  private readChanges(
    store: FollowedStore,
    { until, isOver }: { readonly until: number; readonly isOver: () => boolean },
  ): boolean {
    const unread = this.unreadOf(store);
    this.unread = null;
    let count = 0;
    for (let next = unread.changes.next(); next.done !== true; next = unread.changes.next()) {
      const { revision } = next.value;
      if (revision > until) {
        break;
      }
      if (this.position.reach(revision)) {
        this.marked = null;
        this.writer.close();
        if (this.writer.size >= this.sizes.batch) {
          return false;
        }
      }
      this.position.take(revision);
      const fill = this.add(next.value);
      if (fill === 'erased') {
        this.loseTrack(store);
        return true;
      }
      if (fill === 'marked') {
        this.marked = this.position.skipped;
      } else if (fill === 'full' && this.marked !== null) {
        this.position.skipped = this.marked;
        this.marked = null;
        return false;
      }
      count += 1;
      if (fill === 'full' || (count % changesPerCheck === 0 && isOver())) {
        this.unread = new WeakRef(unread);
        return false;
      }
    }
    this.writer.close();
    this.position.finish(until);
    return true;
  }

  /** Encodes a change if the subscription covers it, unless an erase has taken what the readers would get. */
  private add(change: FollowedChange): ReturnType<EventEncoder['add']> | 'erased' {
    if (!matches(this.subscription, change.key)) {
      return 'fits';
    }
    return change.isErased(this.subscription.hasPrevious) ? 'erased' : this.writer.add(change.revision, change);
  }

  private unreadOf(store: FollowedStore): Unread {
    const [revision, written] = [store.revision(), store.peek().keyspace.history.written];
    const kept = this.unread?.deref();
    return kept?.revision === revision && kept.written === written
      ? kept
      : {
          changes: store.read().keyspace.historyReader.changesAfter(this.position.revision, this.position.skipped),
          revision,
          written,
        };
  }

  private readPresent(
    store: FollowedStore,
    { present, until }: { readonly present: PresentKeys; readonly until: number },
  ): boolean {
    const { revision, parts, after } = present;
    const [part] = parts;
    if (part === undefined) {
      this.present = null;
      this.writer.event('synced', revision, `{"revision":${revision}}`);
      return this.position.revision === until;
    }
    const scope = part.isKey ? { key: part.prefix } : { prefix: part.prefix, after };
    if (store.read().keyspace.horizonAfter(revision, scope) !== null) {
      this.loseTrack(store);
      return true;
    }
    if (part.isKey) {
      const stored = store.read().keyspace.historyReader.at(revision).get(part.prefix);
      this.writer.present(revision, stored === undefined ? [] : [{ key: part.prefix, ...stored }]);
      parts.shift();
      return false;
    }
    const page = { prefix: part.prefix, after, limit: keysPerPage, bytesMax: this.sizes.batch };
    const { items, next } = store.read().keyspace.historyReader.at(revision).list(page);
    this.writer.present(revision, items);
    present.after = next;
    if (next === null) {
      parts.shift();
    }
    return false;
  }
}
