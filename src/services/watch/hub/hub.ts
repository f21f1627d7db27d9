import { assert } from '../../../shared/lib/assert.js';
import type { Scheduler } from '../../../consensus/ports/scheduler.port.js';
import { Position } from './position.js';
import { Reader } from './reader.js';
import type { EventSink } from './reader.js';
import { Stream } from './stream.js';
import type { Batch, EventSizes, FollowedStore } from './stream.js';
import { normalized, signatureOf } from './subscription.js';
import type { Subscription } from './subscription.js';
import { UpToDateStreams } from './up-to-date-streams.js';

/** The hub pauses after working this long, in milliseconds. */
const pieceMs = 5;

/** Changes that are looked at, and readers that are written to, between two looks at the clock. */
const changesPerCheck = 256;
const readersPerCheck = 16;
/** With many subscriptions one change takes thousands of steps. After this many, the clock is read for every change. */
const cheapStepsMax = 4096;

/** A reader that hears nothing for this long gets a sign of progress, in milliseconds. */
const progressMs = 15_000;

/** So does one that has heard nothing while this part of the history went by. */
const progressPart = 1 / 3;

export interface HubParts {
  readonly nowMs: () => number;
  readonly scheduler: Pick<Scheduler, 'pause'>;
  readonly store: FollowedStore;
  /** Called when the first reader comes and when the last one goes. */
  readonly onWatched: (isWatched: boolean) => void;
  /** Only tests have their own. */
  readonly sizes?: EventSizes;
}

/** Where a reader begins. */
export interface Begin {
  /** It gets every change after this revision. */
  readonly revision: number;
  /** Whether it gets the keys as they are at that revision first. */
  readonly withPresent: boolean;
}

/** What a stream does next: go on at once, or after others; the rest of a batch; wait to be woken. */
type Next = 'again' | 'later' | 'halfSent' | 'waits';

/**
 * Sends the changes of the store to readers.
 *
 * A reader is a place in the history. Readers with the same subscription that are up to date form one stream, whose bytes are
 * made once. A reader that cannot keep up gets a stream of its own, which reads the history when there is room again. So no
 * reader delays another, and nothing has to be reset when a snapshot is installed.
 */
export class WatchHub {
  /** Up to where the hub has looked for changes that streams want. */
  private readonly front: Position;
  private readonly upToDate = new UpToDateStreams();
  /** Streams that have something to read or to send. */
  private readonly busy = new Set<Stream>();
  /** Streams that wait for a store which has not come to their place yet: a node may load its data again. */
  private readonly ahead = new Set<Stream>();
  /** All readers, each with its stream. */
  private readonly streams = new Map<Reader, Stream>();
  /** The stream whose batch has gone to some of its readers in this turn; null: none. */
  private halfSent: Stream | null = null;

  private readonly sizes: EventSizes;
  private isScheduled = false;

  constructor(private readonly parts: HubParts) {
    this.sizes = parts.sizes ?? { batch: 64 * 1024, part: 1024 * 1024 };
    this.front = new Position(parts.store.revision());
  }

  get readerCount(): number {
    return this.streams.size;
  }

  /** Adds a reader. Its first event says where it begins, unless the present keys come first or its place is gone. */
  add(subscription: Subscription, begin: Begin, sink: EventSink): Reader {
    const wanted = normalized(subscription);
    const stream = new Stream(wanted, signatureOf(wanted), new Position(begin.revision), this.sizes);
    const reader = new Reader(sink);
    stream.readers.add(reader);
    if (begin.withPresent) {
      stream.beginWithPresent();
    } else if (begin.revision >= this.parts.store.read().keyspace.oldestRevision) {
      stream.progress();
    }
    if (this.streams.size === 0) {
      this.front.finish(this.parts.store.revision());
      this.parts.onWatched(true);
    }
    this.streams.set(reader, stream);
    this.goOn(stream);
    return reader;
  }

  remove(reader: Reader): void {
    const stream = this.streams.get(reader);
    if (stream === undefined) {
      return;
    }
    this.streams.delete(reader);
    stream.readers.delete(reader);
    if (stream.readers.size === 0) {
      this.busy.delete(stream);
      this.ahead.delete(stream);
      this.upToDate.deleteFollower(stream);
      this.forget(stream);
    }
    if (this.streams.size === 0) {
      this.parts.onWatched(false);
    }
  }

  /** Up to where a reader has everything; null while something is on its way to it. */
  reachedBy(reader: Reader): number | null {
    const stream = this.streams.get(reader);
    assert(stream !== undefined, 'the reader was not removed');
    const isUpToDate = this.upToDate.has(stream) && !this.busy.has(stream);
    return isUpToDate ? Math.max(this.front.revision, stream.position.revision) : null;
  }

  /** There is room for more events of a reader whose outlet was full. */
  resume(reader: Reader): void {
    const stream = this.streams.get(reader);
    // A stream that is up to date has an old position while nothing happens, which the history may not reach back to.
    if (stream !== undefined && !this.upToDate.has(stream)) {
      this.goOn(stream);
    }
  }

  /**
   * The store has changed. Looks for streams that want the changes at once, since a turn of the event loop for each look would
   * make the batches of writes smaller.
   */
  wake(): void {
    if (this.streams.size === 0 || this.isScheduled || this.parts.store.isBusy) {
      return;
    }
    this.checkForChanges(() => true);
    if (this.busy.size > 0 || this.front.revision !== this.parts.store.revision()) {
      this.schedule();
    }
  }

  /**
   * Sends signs of progress to readers that have heard nothing for long, or could no longer resume from what they have heard,
   * as after an erase of level 9. Call it about once a second.
   */
  tick(): void {
    const { store, nowMs } = this.parts;
    const now = nowMs();
    const { history, oldestRevision } = store.peek().keyspace;
    const [mark, markMax] = [history.written, history.bytesMax * progressPart];
    for (const stream of this.upToDate.all()) {
      if (this.busy.has(stream)) {
        continue;
      }
      const due = [...stream.readers].filter(
        ({ writtenMs, writtenMark, lastId }) =>
          now - writtenMs >= progressMs || mark - writtenMark > markMax || lastId < oldestRevision,
      );
      if (due.length > 0) {
        stream.position.finish(Math.max(stream.position.revision, this.front.revision));
        stream.progress(due);
        this.goOn(stream);
      }
    }
  }

  /**
   * Ends all readers with an event that says why.
   *
   * @param reason - The `code` that a request would be refused with.
   */
  end(reason: string): void {
    for (const reader of [...this.streams.keys()]) {
      this.endOne(reader, reason);
    }
  }

  /** Ends one reader as {@link end} does. */
  endOne(reader: Reader, reason: string): void {
    const subscription = this.streams.get(reader)?.subscription;
    if (subscription === undefined) {
      return;
    }
    const last = subscription.format.createEncoder(subscription, this.sizes.part);
    // Readers of lines go on from it.
    const revision = this.reachedBy(reader) ?? reader.lastId;
    last.event('end', null, `{"revision":${revision},"reason":"${reason}"}`);
    reader.sink.write(last.take(), { kind: 'end', lastId: null });
    reader.sink.end();
    this.remove(reader);
  }

  private goOn(stream: Stream): void {
    this.busy.add(stream);
    this.schedule();
  }

  /** @param workedMs - Since the last rest. There is none within a batch, or the last of many readers would wait for several. */
  private schedule(workedMs = 0): void {
    if (!this.isScheduled) {
      this.isScheduled = true;
      const carriedMs = this.halfSent === null ? 0 : workedMs;
      this.parts.scheduler.pause(workedMs - carriedMs, () => {
        this.work(carriedMs);
      });
    }
  }

  /** A pause follows the last piece too, so that the next changes gather into one batch. */
  private work(carriedMs: number): void {
    const { nowMs, store } = this.parts;
    const sinceMs = nowMs();
    const isOver = (): boolean => nowMs() - sinceMs >= pieceMs;
    // If the store is busy, `wake` follows when its command is complete.
    const doNext = (): boolean => !store.isBusy && (this.checkForChanges(isOver) || this.serveNext(isOver));
    const hasWorked = doNext();
    for (let hasMore = hasWorked; hasMore && !isOver();) {
      hasMore = doNext();
    }
    this.isScheduled = false;
    if (hasWorked) {
      this.schedule(carriedMs + nowMs() - sinceMs);
    }
  }

  /** Finds the streams that want the changes since the last look. @returns Whether there were any changes. */
  private checkForChanges(isOver: () => boolean): boolean {
    const { front } = this;
    const { store } = this.parts;
    const revision = store.revision();
    if (front.revision === revision) {
      return false;
    }
    this.ahead.forEach((stream) => this.busy.add(stream));
    this.ahead.clear();
    if (front.revision > revision) {
      this.goBack(revision);
      return true;
    }
    if (front.revision < store.read().keyspace.oldestRevision) {
      // Changes were lost that some streams may have wanted.
      for (const stream of this.upToDate.all()) {
        this.fallBehind(stream, front.revision);
      }
      front.finish(revision);
      return true;
    }
    if (this.upToDate.areAllIn(this.busy)) {
      // Each stream reads on from its own place.
      front.finish(revision);
      return true;
    }
    let count = 0;
    let steps = 0;
    for (const change of store.read().keyspace.historyReader.changesAfter(front.revision, front.skipped)) {
      front.reach(change.revision);
      front.take(change.revision);
      steps += this.upToDate.wanting(change.key, (stream) => {
        this.fallBehind(stream, change.revision - 1);
      });
      count += 1;
      if ((count % changesPerCheck === 0 || steps > cheapStepsMax) && isOver()) {
        return true;
      }
    }
    front.finish(revision);
    return true;
  }

  /** The store has an earlier revision than before: whoever has more than that waits, and does not meet new readers. */
  private goBack(revision: number): void {
    for (const stream of this.upToDate.all()) {
      this.fallBehind(stream, this.front.revision);
      this.forget(stream);
    }
    this.front.finish(revision);
  }

  /** A stream wants a change after `revision`, and nothing between its position and that. */
  private fallBehind(stream: Stream, revision: number): void {
    if (revision >= stream.position.revision && !this.busy.has(stream)) {
      stream.position.finish(revision);
      this.busy.add(stream);
    }
  }

  /** Serves one stream until it waits for something, gives way to others or time is over. @returns Whether there was any. */
  private serveNext(isOver: () => boolean): boolean {
    const [first] = this.busy;
    const stream = this.halfSent !== null && this.busy.has(this.halfSent) ? this.halfSent : first;
    this.halfSent = null;
    if (stream === undefined) {
      return false;
    }
    this.busy.delete(stream);
    let next = this.serve(stream, isOver);
    while (next === 'again' && !isOver()) {
      next = this.serve(stream, isOver);
    }
    if (next !== 'waits') {
      // It comes last next time, unless some of its readers have a batch and others do not.
      this.busy.add(stream);
      this.halfSent = next === 'halfSent' ? stream : null;
    }
    return true;
  }

  private serve(stream: Stream, isOver: () => boolean): Next {
    const { store } = this.parts;
    if (stream.batch !== null) {
      return this.send(stream, stream.batch, isOver);
    }
    if (stream.position.latest > store.revision()) {
      this.ahead.add(stream);
      return 'waits';
    }
    const guide = this.guideOf(stream);
    if (guide !== null && stream.position.revision >= guide.position.revision) {
      return this.follow(stream, guide);
    }
    return this.holdsBack(stream) ? 'waits' : this.readOn(stream, guide, isOver);
  }

  /** Sets readers aside that have no room for a further batch. @returns Whether that were all. */
  private holdsBack(stream: Stream): boolean {
    if (stream.isIdle ? stream.position.revision === this.parts.store.revision() : stream.readers.size > 1) {
      // There is nothing to read, or the readers share a half-made batch.
      return false;
    }
    for (const reader of stream.readers) {
      if (reader.sink.mustWait?.(!this.upToDate.has(stream)) !== true) {
        return false;
      }
      this.setAside(reader, stream);
    }
    return true;
  }

  private readOn(stream: Stream, guide: Stream | null, isOver: () => boolean): Next {
    const isAtEnd = stream.read(this.parts.store, isOver, guide?.position.revision);
    if (this.upToDate.has(stream)) {
      this.wakeFollowers(stream);
    }
    if (stream.batch !== null) {
      // At once: otherwise every busy stream would hold a batch until it is served again.
      const next = this.send(stream, stream.batch, isOver);
      return next === 'again' && !isAtEnd ? 'later' : next;
    }
    if (!isAtEnd) {
      return 'later';
    }
    if (guide !== null) {
      return 'again';
    }
    this.recordUpToDate(stream);
    return 'waits';
  }

  /**
   * The stream that others with the same subscription read up to, to join it there: it is up to date, but has changes to read or
   * to send. If each read to the end by itself, under constant writes they would never meet.
   */
  private guideOf(stream: Stream): Stream | null {
    const other = this.upToDate.like(stream);
    return other !== undefined && other !== stream && this.busy.has(other) && stream.isIdle ? other : null;
  }

  /** Joins the guide where both are at the same place, or waits until the guide has read on. */
  private follow(stream: Stream, guide: Stream): Next {
    if (stream.isAtCursorOf(guide)) {
      this.join(stream, guide);
    } else {
      this.upToDate.addFollower(stream);
    }
    return 'waits';
  }

  private wakeFollowers(stream: Stream): void {
    for (const follower of this.upToDate.takeFollowers(stream)) {
      this.busy.add(follower);
    }
  }

  /** Writes a batch to readers until time is over. Those that cannot take more continue by themselves later. */
  private send(stream: Stream, batch: Batch, isOver: () => boolean): Next {
    const { store, nowMs } = this.parts;
    const [now, mark] = [nowMs(), store.peek().keyspace.history.written];
    let hasCapacity = true;
    for (let count = 1; batch.waiting.length > 0; count += 1) {
      const reader = batch.waiting.pop();
      if (reader !== undefined && stream.readers.has(reader)) {
        reader.writtenMs = now;
        reader.writtenMark = mark;
        reader.lastId = batch.info.lastId ?? reader.lastId;
        const isFull = !reader.sink.write(batch.bytes, batch.info);
        // The outlet may have removed its reader.
        if (isFull && stream.readers.has(reader)) {
          hasCapacity = this.setAside(reader, stream);
        }
      }
      if (count % readersPerCheck === 0 && isOver()) {
        break;
      }
    }
    if (batch.waiting.length > 0) {
      return 'halfSent';
    }
    stream.batch = null;
    return hasCapacity && stream.readers.size > 0 ? 'again' : 'waits';
  }

  /**
   * The reader cannot take more: it waits at its place in the history, in a stream of its own, until `resume` is called.
   *
   * @returns Whether the stream goes on with other readers.
   */
  private setAside(reader: Reader, stream: Stream): boolean {
    if (stream.readers.size === 1) {
      this.forget(stream);
      return false;
    }
    this.move(reader, { from: stream, to: stream.fork() });
    return true;
  }

  /** The stream has read everything: it joins the one with the same subscription, or waits for changes itself. */
  private recordUpToDate(stream: Stream): void {
    const other = this.upToDate.like(stream);
    if (other === undefined) {
      this.upToDate.add(stream);
    } else if (other !== stream) {
      this.join(stream, other);
    }
  }

  private join(stream: Stream, other: Stream): void {
    for (const reader of stream.readers) {
      this.move(reader, { from: stream, to: other });
    }
  }

  private move(reader: Reader, { from, to }: { readonly from: Stream; readonly to: Stream }): void {
    from.readers.delete(reader);
    to.readers.add(reader);
    this.streams.set(reader, to);
  }

  private forget(stream: Stream): void {
    if (this.upToDate.has(stream)) {
      this.upToDate.delete(stream);
      this.wakeFollowers(stream);
    }
  }
}
