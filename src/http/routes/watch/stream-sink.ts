import type { ServerResponse } from 'node:http';
import type { Begin, WatchHub } from '../../../services/watch/hub/hub.js';
import type { EventSink, Reader } from '../../../services/watch/hub/reader.js';
import type { Subscription } from '../../../services/watch/hub/subscription.js';
import { Connection, reserveCapacity } from '../../index.js';
import type { ResponseBuffer } from '../../index.js';

/**
 * A client gets no further events while more than this many bytes are queued for it. So it costs at most this and one
 * batch.
 */
const unreadBytesMax = 128 * 1024;

/** Longer batches are written piece by piece, since a copy of them would take more memory than it saves time. */
const framedBytesMax = 128 * 1024;

/** The last batch as a chunk of `Transfer-Encoding: chunked`: all readers of a stream get the same one. */
let framed: { readonly bytes: Uint8Array; readonly chunk: Uint8Array } | null = null;

/** The reservation for a batch that has yet to be read from the history, and whose size is therefore unknown. */
const nextBatch = { bytes: 1024 * 1024, reservedMs: 50 };

/**
 * Batches that wait for capacity, each with its number of readers. Once there are `heldBatchesMax`, no further ones are
 * encoded.
 */
const heldBatches = new Map<Uint8Array, number>();
const heldBatchesMax = 8;

/** Sends events as they come, for as long as the client reads. */
export class StreamSink implements EventSink {
  /** Called when the client has read enough to get more. */
  private onCapacity: () => void = () => undefined;
  private readonly buffer: ResponseBuffer | undefined;
  private held: Uint8Array | null = null;
  private reservation: NodeJS.Timeout | undefined;

  constructor(private readonly response: ServerResponse) {
    this.buffer = Connection.of(response.req.socket)?.responseBuffer;
  }

  /**
   * Follows the changes for as long as the response is open.
   *
   * @param sink - Gets the events first, and passes them to this sink.
   */
  follow(
    hub: WatchHub,
    { subscription, begin }: { readonly subscription: Subscription; readonly begin: Begin },
    sink: EventSink = this,
  ): Reader {
    const reader = hub.add(subscription, begin, sink);
    this.onCapacity = () => {
      hub.resume(reader);
    };
    this.response.once('close', () => {
      hub.remove(reader);
      this.dropHeld();
      this.buffer?.stopWaiting();
      this.settle();
    });
    return reader;
  }

  mustWait(isBehind: boolean): boolean {
    const { buffer } = this;
    // A reader that is up to date mostly gets small batches, which need no reservation.
    if (buffer === undefined || buffer.hasCapacity || (!isBehind && heldBatches.size < heldBatchesMax)) {
      return false;
    }
    buffer.wait(nextBatch.bytes, () => {
      // The history may have nothing for this reader.
      this.reservation = setTimeout(this.settle.bind(this), nextBatch.reservedMs);
      this.onCapacity();
    });
    return true;
  }

  write(bytes: Uint8Array): boolean {
    if (this.held !== null) {
      // Only the event that ends a watch comes now, and it would claim that the held batch was sent.
      this.response.destroy();
      return false;
    }
    if (reserveCapacity(this.response.req.socket, bytes.length)) {
      return this.send(bytes);
    }
    this.held = bytes;
    heldBatches.set(bytes, (heldBatches.get(bytes) ?? 0) + 1);
    this.buffer?.wait(bytes.length, () => {
      this.dropHeld();
      if (this.send(bytes)) {
        this.onCapacity();
      }
    });
    return false;
  }

  /** As {@link write}, without waiting for capacity. */
  send(bytes: Uint8Array | string): boolean {
    const { response } = this;
    const { socket } = response;
    if (socket !== null && typeof bytes !== 'string' && response.chunkedEncoding && bytes.length <= framedBytesMax) {
      // Node would frame the same chunk again for each reader, which costs more than the rest of this.
      socket.write(chunkOf(bytes));
    } else {
      writeThrough(response, bytes);
    }
    this.settle();
    if (socket !== null && socket.writableLength > unreadBytesMax) {
      socket.once('drain', this.onCapacity);
      return false;
    }
    if (this.buffer?.mustPause === true) {
      this.buffer.wait(0, this.onCapacity);
      return false;
    }
    return true;
  }

  /** Sends an empty line, which both formats ignore. A client that has yet to read earlier bytes needs none. */
  sendHeartbeat(): void {
    const { response } = this;
    if (!response.writableEnded && response.writableLength === 0) {
      writeThrough(response, '\n');
    }
  }

  end(): void {
    this.response.end();
  }

  private settle(): void {
    clearTimeout(this.reservation);
    this.buffer?.settle();
  }

  private dropHeld(): void {
    if (this.held === null) {
      return;
    }
    const others = (heldBatches.get(this.held) ?? 1) - 1;
    if (others === 0) {
      heldBatches.delete(this.held);
    } else {
      heldBatches.set(this.held, others);
    }
    this.held = null;
  }
}

/**
 * Passes a chunk to the socket at once. Node would keep it in the response until the next tick, where a direct write
 * overtakes it and the socket's counters miss it.
 */
function writeThrough(response: ServerResponse, bytes: Uint8Array | string): void {
  response.cork();
  response.write(bytes);
  response.uncork();
}

function chunkOf(bytes: Uint8Array): Uint8Array {
  if (framed?.bytes !== bytes) {
    const head = `${bytes.length.toString(16)}\r\n`;
    const chunk = Buffer.allocUnsafeSlow(head.length + bytes.length + 2);
    chunk.write(head, 'latin1');
    chunk.set(bytes, head.length);
    chunk.write('\r\n', head.length + bytes.length, 'latin1');
    framed = { bytes, chunk };
  }
  return framed.chunk;
}
