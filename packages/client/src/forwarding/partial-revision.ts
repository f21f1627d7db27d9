import { crc32 } from 'node:zlib';
import { RaftdbError } from '../errors.js';

const newline = 0x0a;

/**
 * What the caller of a watch has got since the last event with an `id`. Every node sends the same bytes for that again when the watch
 * resumes. They are dropped, and only their length and checksum are kept to recognize them.
 */
export class PartialRevision {
  /** Whether the caller has half of an event, after which it could not read another one. */
  isWithinEvent = false;
  private sent = { length: 0, checksum: 0 };
  /** The same for the present connection. */
  private received = this.sent;

  get isEmpty(): boolean {
    return this.sent.length === 0;
  }

  /** A new connection begins. */
  rewind(): void {
    this.received = { length: 0, checksum: 0 };
  }

  /**
   * @param isEnd - Whether the bytes complete the revision.
   * @returns The bytes that the caller does not have yet.
   * @throws RaftdbError if the connection does not repeat what the caller has.
   */
  add(bytes: Buffer, isEnd: boolean): Buffer {
    const repeated = Math.min(bytes.length, this.sent.length - this.received.length);
    if (repeated > 0) {
      this.receive(bytes.subarray(0, repeated));
      const isComplete = this.received.length === this.sent.length;
      if ((isComplete && this.received.checksum !== this.sent.checksum) || (isEnd && repeated === bytes.length)) {
        throw cannotContinue();
      }
    }
    const fresh = bytes.subarray(repeated);
    if (isEnd) {
      this.clear();
    } else if (fresh.length > 0) {
      this.receive(fresh);
      this.sent = this.received;
      this.isWithinEvent = fresh.at(-1) !== newline;
    }
    return fresh;
  }

  /** The rest of the revision will not come. @throws RaftdbError if the caller cannot be told so. */
  abandon(): void {
    if (this.isWithinEvent) {
      throw cannotContinue();
    }
    this.clear();
  }

  private receive(bytes: Buffer): void {
    const { length, checksum } = this.received;
    this.received = { length: length + bytes.length, checksum: crc32(bytes, checksum) };
  }

  private clear(): void {
    this.rewind();
    this.sent = this.received;
    this.isWithinEvent = false;
  }
}

function cannotContinue(): RaftdbError {
  return new RaftdbError('The connection broke within a large revision, which the next node did not continue.', {
    code: 'RESULT_TOO_LARGE',
    status: null,
  });
}
