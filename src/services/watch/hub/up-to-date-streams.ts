import type { Stream } from './stream.js';
import { SubscriptionIndex } from './subscription-index.js';

/** The streams that have read everything once, at most one for each subscription. The others with the same one join it. */
export class UpToDateStreams {
  private readonly bySignature = new Map<string, Stream>();
  private readonly index = new SubscriptionIndex<Stream>();
  /** Streams that wait until the one with their signature has read on. */
  private readonly followers = new Map<string, Set<Stream>>();

  has(stream: Stream): boolean {
    return this.bySignature.get(stream.signature) === stream;
  }

  /** The one with the same subscription. */
  like({ signature }: Stream): Stream | undefined {
    return this.bySignature.get(signature);
  }

  all(): IterableIterator<Stream> {
    return this.bySignature.values();
  }

  areAllIn(streams: ReadonlySet<Stream>): boolean {
    for (const stream of this.bySignature.values()) {
      if (!streams.has(stream)) {
        return false;
      }
    }
    return true;
  }

  /** Calls `each` for each stream that wants the changes of a key, see {@link SubscriptionIndex.forEach}. */
  wanting(key: string, each: (stream: Stream) => void): number {
    return this.index.forEach(key, each);
  }

  add(stream: Stream): void {
    this.bySignature.set(stream.signature, stream);
    this.index.add(stream, stream.subscription);
  }

  delete(stream: Stream): void {
    this.bySignature.delete(stream.signature);
    this.index.delete(stream, stream.subscription);
  }

  /** Lets a stream wait until the one with the same subscription has read on. */
  addFollower(stream: Stream): void {
    const known = this.followers.get(stream.signature);
    if (known === undefined) {
      this.followers.set(stream.signature, new Set([stream]));
    } else {
      known.add(stream);
    }
  }

  deleteFollower(stream: Stream): void {
    this.followers.get(stream.signature)?.delete(stream);
  }

  takeFollowers({ signature }: Stream): Iterable<Stream> {
    const taken = this.followers.get(signature) ?? [];
    this.followers.delete(signature);
    return taken;
  }
}
