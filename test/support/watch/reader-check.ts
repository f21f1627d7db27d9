import { isDeepStrictEqual } from 'node:util';
import type { WatchedChange, WatchedEvent } from './events.js';
import type { TrueChanges } from './true-changes.js';

/** Which keys a reader asked for. */
export interface Wanted {
  readonly keys: readonly string[];
  readonly prefixes: readonly string[];
}

/**
 * Judges what one reader gets, over all its connections.
 *
 * Each event with an id must bring exactly the changes between the id before it and its own: only what was asked for, in
 * order, each once, a revision whole, without a gap, with the right former values and revisions. So every id is a place
 * from which the reader can go on, and no sign of progress is ahead of a change. Nothing is gone that the history has.
 */
export class ReaderCheck {
  /** The last id. */
  cursor: number;
  /** Revisions that it got by events of changes. */
  changeCount = 0;
  goneCount = 0;
  private parts: WatchedChange[] = [];
  private isFirst = true;

  /** @param since - Where the reader begins; null: with the present keys. */
  constructor(
    private readonly truth: TrueChanges,
    private readonly wanted: Wanted,
    since: number | null,
  ) {
    this.cursor = since ?? -1;
  }

  /** The connection was lost: what came without an id comes again. */
  disconnect(): void {
    this.parts = [];
    this.isFirst = true;
  }

  /** The reader goes on after an earlier id: what it got since comes again. */
  goBack(id: number): void {
    this.disconnect();
    this.cursor = id;
  }

  /** @returns What is wrong with the event; null: nothing. */
  take(event: WatchedEvent): string | null {
    const { id, changes = [] } = event;
    this.parts.push(...changes);
    if (event.event === 'end') {
      return null;
    }
    if (id === null) {
      return event.more === true && changes.every(({ type }) => type === 'put' || this.cursor >= 0)
        ? null
        : `an event has no id: ${JSON.stringify(event).slice(0, 200)}`;
    }
    const problem = this.problemOf(event, id);
    this.parts = [];
    this.cursor = id;
    this.isFirst = false;
    return problem;
  }

  private problemOf({ event, revision, oldest = 0 }: WatchedEvent, id: number): string | null {
    if (revision !== id || id < this.cursor) {
      return `id ${id} of revision ${revision} comes after ${this.cursor}`;
    }
    switch (event) {
      case 'gone':
        this.goneCount += 1;
        return oldest > this.cursor
          ? null
          : `what came after ${this.cursor} is not gone: ${oldest} is the oldest revision`;
      case 'synced':
        return this.difference(this.truth.present(id, this.wanted), id);
      case 'progress':
        return this.difference(this.truth.between({ after: this.cursor, to: id }, this.wanted), id);
      case 'change':
        this.changeCount += 1;
        return this.isFirst ? 'a change comes first' : this.problemOfRevision(id);
      default:
        return `there is no event ${event}`;
    }
  }

  /** The event is one revision, and nothing was left out before it. */
  private problemOfRevision(id: number): string | null {
    const earlier = this.truth.between({ after: this.cursor, to: id - 1 }, this.wanted);
    return earlier.length > 0
      ? `revision ${id} comes after ${this.cursor}, before ${JSON.stringify(earlier).slice(0, 600)}`
      : this.difference(this.truth.between({ after: id - 1, to: id }, this.wanted), id);
  }

  private difference(expected: readonly WatchedChange[], id: number): string | null {
    const inOrder = (changes: readonly WatchedChange[]): WatchedChange[] =>
      [...changes].sort((left, right) => (left.key < right.key ? -1 : 1));
    return isDeepStrictEqual(inOrder(this.parts), inOrder(expected))
      ? null
      : `from ${this.cursor} to ${id} it got ${JSON.stringify(this.parts).slice(0, 600)}, not ${JSON.stringify(expected).slice(0, 600)}`;
  }
}
