import { decodeText } from '../../../../src/shared/lib/bytes.js';
import type { Random } from '../../../../src/shared/lib/random.js';
import type { EventSink } from '../../../../src/services/watch/hub/reader.js';
import { uniform } from '../../../support/draw.js';

/** The connection of a reader to a node, with what was written to it and not read yet. */
export class Socket implements EventSink {
  /** The node has closed it. */
  isEnded = false;
  /** The node waits until the reader has read. */
  isFull = false;
  private waiting = '';

  /**
   * @param bytesMax - With so many bytes that wait, the node has to wait too.
   * @param onData - Called when there is something to read, or the end.
   */
  constructor(
    private readonly bytesMax: number,
    private readonly onData: () => void,
  ) {}

  write(bytes: Uint8Array): boolean {
    this.waiting += decodeText(bytes);
    this.isFull = this.waiting.length >= this.bytesMax;
    this.onData();
    return !this.isFull;
  }

  end(): void {
    this.isEnded = true;
    this.onData();
  }

  read(): string {
    const text = this.waiting;
    this.waiting = '';
    return text;
  }

  /** What still arrives when the node is gone: it ends anywhere, also in the middle of an event. */
  readRest(random: Random): string {
    const text = this.read();
    return text.slice(0, uniform(random, { from: 0, until: text.length }));
  }
}
