import type { RecordRun } from '../records/record-run.js';
import { aligned } from '../records/slab-addresses.js';
import { changeBytes, changeKinds, writeChange } from './change-format.js';
import type { ChangeHead, Memory } from './change-format.js';
import { headBytes } from './change-memory.js';

const noRecord = new Uint8Array(0);
const wordBytes = 4;

/** Encodes the changes that replace a run of records, for `ChangeMemory.prepare`. */
export class RunChanges {
  private memory: Memory | null = null;

  /** @returns A view that is valid until the next call. */
  encode(head: ChangeHead, run: RecordRun): Uint8Array {
    const recordOffset = headBytes + sharedBytesOf(head);
    const memory = this.memoryFor(run.length + run.count * recordOffset);
    const { view } = memory;
    const source = run.view;
    writeChange(memory, headBytes, { head, kind: changeKinds.replaced, record: noRecord });
    let start = 0;
    for (let number = 0; number < run.count; number += 1) {
      // Whole words are copied. Their surplus is overwritten by what follows, or is padding.
      for (let offset = headBytes; offset < recordOffset; offset += wordBytes) {
        view.setInt32(start + offset, view.getInt32(offset, true), true);
      }
      const { from, until } = run.encodedSpanOf(number);
      for (let offset = from; offset < until; offset += wordBytes) {
        view.setInt32(start + recordOffset + offset - from, source.getInt32(offset, true), true);
      }
      start += aligned(recordOffset + until - from);
    }
    return memory.bytes.subarray(0, start);
  }

  private memoryFor(length: number): Memory {
    if (this.memory === null || this.memory.bytes.length < length) {
      const bytes = new Uint8Array(2 * length);
      this.memory = { bytes, view: new DataView(bytes.buffer) };
    }
    return this.memory;
  }
}

/** The length of a change without its record. */
export function sharedBytesOf(head: ChangeHead): number {
  return changeBytes(head, noRecord);
}
