import type { ServerResponse } from 'node:http';
import type { Begin, WatchHub } from '../../../services/watch/hub/hub.js';
import type { Outlet, Reader } from '../../../services/watch/hub/reader.js';
import type { Subscription } from '../../../services/watch/hub/subscription.js';

/** A client that leaves more than this unread gets no more, in bytes. With the batch above it this is what it costs. */
const unreadBytesMax = 128 * 1024;

/** Longer batches are written piece by piece, since a copy of them would take more memory than it saves time. */
const framedBytesMax = 128 * 1024;

/** The last batch as a chunk of `Transfer-Encoding: chunked`: all readers of a stream get the same one. */
let framed: { readonly bytes: Uint8Array; readonly chunk: Uint8Array } | null = null;

/** Sends events as they come, for as long as the client reads. */
export class StreamOutlet implements Outlet {
  /** Called when the client has read enough to get more. */
  private onRoom: () => void = () => undefined;

  constructor(private readonly response: ServerResponse) {}

  /** Follows the changes for as long as the answer is open. @param outlet - Gets the events, and writes them here. */
  follow(
    hub: WatchHub,
    { subscription, begin }: { readonly subscription: Subscription; readonly begin: Begin },
    outlet: Outlet = this,
  ): Reader {
    const reader = hub.add(subscription, begin, outlet);
    this.onRoom = () => {
      hub.resume(reader);
    };
    this.response.once('close', () => {
      hub.remove(reader);
    });
    return reader;
  }

  write(bytes: Uint8Array | string): boolean {
    const { response } = this;
    const { socket } = response;
    if (socket !== null && typeof bytes !== 'string' && response.chunkedEncoding && bytes.length <= framedBytesMax) {
      // What Node does for each response would cost more than the rest of this.
      socket.write(chunkOf(bytes));
    } else {
      response.write(bytes);
    }
    if (socket === null || socket.writableLength <= unreadBytesMax) {
      return true;
    }
    socket.once('drain', this.onRoom);
    return false;
  }

  end(): void {
    this.response.end();
  }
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
