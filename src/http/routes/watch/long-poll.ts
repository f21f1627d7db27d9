import type { ServerResponse } from 'node:http';
import { decodeText } from '../../../shared/lib/bytes.js';
import { Deferred } from '../../../shared/lib/deferred.js';
import { HttpResponse, JSON_CONTENT_TYPE, Problem } from '../../index.js';
import type { HeaderList } from '../../index.js';
import type { Begin, WatchHub } from '../../../services/watch/hub/hub.js';
import type { EventsInfo, EventSink, Reader } from '../../../services/watch/hub/reader.js';
import type { Subscription } from '../../../services/watch/hub/subscription.js';
import { StreamSink } from './stream-sink.js';

export interface LongPollOptions {
  readonly subscription: Subscription;
  readonly begin: Begin;
  /** How long to wait for a change, in milliseconds. */
  readonly waitMs: number;
  readonly headers: HeaderList;
  /** Creates the error for a cursor that is older than the history. */
  readonly whenGone: () => Problem;
  /** Wraps the sink, for instance to turn key events into lock events. */
  readonly through: (sink: EventSink) => EventSink;
  /** Called if the response is so long that it stays open while the client reads it. */
  readonly onStreamed: (response: ServerResponse) => void;
}

/**
 * A single JSON response instead of a stream: `{"revision": CURSOR, "events": [...]}`, as soon as there is a change.
 */
export class LongPoll implements EventSink {
  private readonly result = new Deferred<HttpResponse>();
  private readonly reader: Reader;
  /** Null if the response begins with the current keys, for which there is no wait. */
  private readonly timer: NodeJS.Timeout | null;

  constructor(
    private readonly hub: WatchHub,
    private readonly options: LongPollOptions,
  ) {
    this.reader = hub.add(options.subscription, options.begin, options.through(this));
    this.timer = options.begin.withPresent
      ? null
      : setTimeout(() => {
          this.end();
        }, options.waitMs);
  }

  /** @throws Problem REVISION_GONE. */
  get response(): Promise<HttpResponse> {
    return this.result.promise;
  }

  write(bytes: Uint8Array, { kind, lastId }: EventsInfo): boolean {
    if (kind === 'progress' || kind === 'end') {
      return true;
    }
    if (kind === 'gone') {
      this.result.reject(this.options.whenGone());
    } else if (lastId === null) {
      // More than one batch: it is read again and sent as the client reads, so that memory stays bounded.
      this.resolve((response) => {
        this.options.onStreamed(response);
        new ChunkedBody(this.hub, this.options, response);
      });
    } else {
      this.resolve(`{"revision":${lastId},"events":[${elementsOf(bytes)}]}\n`);
    }
    this.close();
    return false;
  }

  /**
   * Responds without events. A change that is still in progress has a later revision than the response names, so it is
   * not lost.
   */
  end(): void {
    const { revision, withPresent } = this.options.begin;
    if (withPresent) {
      this.result.reject(new Problem('NO_LEADER', 'The node closed the watch. Retry on any node.'));
    } else {
      this.resolve(`{"revision":${this.hub.reachedBy(this.reader) ?? revision},"events":[]}\n`);
    }
    this.close();
  }

  /** Called when the client has lost its permission. */
  refuse(problem: Problem): void {
    this.result.reject(problem);
    this.close();
  }

  private close(): void {
    clearTimeout(this.timer ?? undefined);
    this.hub.remove(this.reader);
  }

  private resolve(body: HttpResponse['body']): void {
    this.result.resolve(new HttpResponse(200, ['content-type', JSON_CONTENT_TYPE, ...this.options.headers], body));
  }
}

/** The body of a long poll that spans several batches. It is streamed, so its revision comes last. */
class ChunkedBody implements EventSink {
  private readonly sink: StreamSink;
  private separator = '';

  constructor(
    hub: WatchHub,
    options: LongPollOptions,
    private readonly response: ServerResponse,
  ) {
    this.sink = new StreamSink(response);
    this.sink.send('{"events":[');
    this.sink.follow(hub, options, this);
  }

  write(bytes: Uint8Array, { kind, lastId }: EventsInfo): boolean {
    if (kind === 'progress' || kind === 'end') {
      return true;
    }
    if (this.response.writableEnded) {
      return false;
    }
    if (kind === 'gone') {
      // The status is sent already. The client gets the error when it retries.
      this.end();
      return false;
    }
    const hasCapacity = this.sink.send(this.separator + elementsOf(bytes));
    this.separator = ',';
    if (lastId !== null) {
      this.response.end(`],"revision":${lastId}}\n`);
    }
    return hasCapacity;
  }

  mustWait(): boolean {
    return this.sink.mustWait(true);
  }

  /** Destroys an unfinished response, so that the client cannot take it for a complete one. */
  end(): void {
    if (!this.response.writableEnded) {
      this.response.destroy();
    }
  }
}

/** Turns events, one on each line, into the elements of a JSON array. */
function elementsOf(lines: Uint8Array): string {
  return decodeText(lines).trimEnd().replaceAll('\n', ',');
}
