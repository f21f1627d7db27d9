import { at } from '../../shared/lib/assert.js';
import { ByteReader, MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import { PieceCollector } from '../../shared/lib/piece-collector.js';
import {
  snapshotFormats,
  snapshotMagic,
  snapshotPageBytes,
  snapshotPageBytesMax,
  snapshotPreambleBytes,
} from './snapshot-format.js';

const lengthBytes = 4;

/** Restores the pages of a snapshot from chunks that were split anywhere. Holds at most one page. */
export class PageSplitter {
  private expects: 'preamble' | 'length' | 'page' = 'preamble';
  /** Memory that all pieces share. New memory for each piece would cost more than reading it. */
  private memory = new Uint8Array(snapshotPageBytes * 2);
  private version = 0;
  private readonly collector = new PieceCollector(this.memory.subarray(0, snapshotPreambleBytes));

  /**
   * Takes the next chunk. The generator must be run to its end.
   *
   * @returns The pages that the chunk completes. The caller reads each before it takes the next one, because they share
   *   their memory.
   * @throws MalformedBytesError if the bytes are not a snapshot, or one of a newer format.
   */
  *add(chunk: Uint8Array): Generator<Uint8Array, void> {
    for (const piece of this.collector.add(chunk)) {
      const isPage = this.expects === 'page';
      this.expectNext(piece);
      if (isPage) {
        yield piece;
      }
    }
  }

  /** Format version of the snapshot; 0 until the preamble has been read. */
  get formatVersion(): number {
    return this.version;
  }

  /** Whether the stream may end here. */
  get isBetweenPages(): boolean {
    return this.expects === 'length' && this.collector.isEmpty;
  }

  private expectNext(piece: Uint8Array): void {
    switch (this.expects) {
      case 'preamble':
        this.version = readPreamble(piece);
        this.expect('length', lengthBytes);
        break;
      case 'length':
        this.expect('page', readPageLength(piece));
        break;
      case 'page':
        this.expect('length', lengthBytes);
        break;
    }
  }

  private expect(what: 'length' | 'page', length: number): void {
    this.expects = what;
    if (length > this.memory.length) {
      this.memory = new Uint8Array(length);
    }
    this.collector.expect(this.memory.subarray(0, length));
  }
}

/** @returns The format version. */
function readPreamble(preamble: Uint8Array): number {
  if (!snapshotMagic.every((byte, index) => byte === preamble[index])) {
    throw new MalformedBytesError('not a snapshot of raftdb');
  }
  const version = at([...preamble], snapshotMagic.length);
  if (version > snapshotFormats.levelled) {
    throw new NewerFormatError(
      `a snapshot has format ${version}, this program reads up to ${snapshotFormats.levelled}`,
    );
  }
  return version;
}

function readPageLength(bytes: Uint8Array): number {
  const length = new ByteReader(bytes).u32();
  if (length === 0 || length > snapshotPageBytesMax) {
    throw new MalformedBytesError(`a page of a snapshot has ${length} bytes`);
  }
  return length;
}
