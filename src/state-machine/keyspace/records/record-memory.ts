import { assert, at } from '../../../shared/lib/assert.js';
import type { KeyRecord, RecordExtra, RecordReader } from './key-record.js';
import { readRecordBytes, recordBytes } from './record-slab.js';
import type { HeldRecord, RecordHead, RecordSlab, RecordSummary, Slot } from './record-slab.js';
import { addressOf, aligned, nextSlabBytes, offsetOf, slabBytesMax, slabNumberOf } from './slab-addresses.js';
import type { SlabAddress } from './slab-addresses.js';
import { SlabPool } from './slab-pool.js';
import type { Stamp } from './stamps.js';
import type { StoredValue } from '../../commands/results.js';

/** A record with more bytes than this has a slab of its own, of its length. */
const sharingBytesMax = slabBytesMax / 8;
/** Tolerated garbage: this part of the bytes in use plus this many bytes. The empty end of a slab does not count. */
const garbagePart = 1 / 4;
const garbageAllowance = 256 * 1024;
/** Tolerated while the node is short of memory. Each byte that is freed then costs up to 24 that are moved. */
const tightGarbagePart = 1 / 24;
/** Bytes of records that one call of `reclaim` checks. */
const reclaimedBytesMax = 256 * 1024;

/** The address of a record. */
export type RecordAddress = SlabAddress;

/** A slab and how much of it is used. */
interface Place {
  readonly slab: RecordSlab;
  /** Bytes from the start of the slab that have been written. */
  used: number;
  /** Bytes of the records in use. */
  live: number;
  /** How many sets of frozen records may still read from the slab. */
  readers: number;
}

/** Progress of moving the records in use out of a slab. */
interface Tidying {
  readonly number: number;
  offset: number;
}

/** Knows the address of the record of each slot. */
export interface RecordOwner {
  holds(slot: Slot, address: RecordAddress): boolean;
  /** Notes the new address of a record that was moved. */
  set(slot: Slot, address: RecordAddress): void;
}

/** The records at one moment. */
export interface FrozenRecords {
  /** The record in the format of key-record.ts, as a view of memory that is unchanged until {@link release}. */
  record(address: RecordAddress): Uint8Array;
  stamp(address: RecordAddress): Stamp;
  /** Ends the use of these records. Until then their slabs are neither tidied nor freed. */
  readonly release: () => void;
}

/**
 * The records of a map, appended to slabs. A removed record stays as garbage until its slab is tidied: the records in
 * use are copied to other slabs, and the slab is released.
 *
 * Frozen records share the slabs. Such a slab is not tidied, because the copy would take more memory and free none: a snapshot
 * costs only as much memory as is written meanwhile.
 */
export class RecordMemory {
  private places: (Place | null)[] = [];
  /** Numbers of released slabs, for reuse. */
  private vacant: number[] = [];
  private readonly pool = new SlabPool();
  /** The slab to which records are appended. */
  private open: Place | null = null;
  private openNumber = 0;
  private tidying: Tidying | null = null;
  private heldBytes = 0;
  /** Bytes of records in use and of garbage. */
  private usedBytes = 0;
  private bytesInUse = 0;
  /** After a search found all garbage frozen, so many bytes are removed before the next one. */
  private searchInBytes = 0;

  /** Takes time in proportion to the number of slabs, which is about one per megabyte. */
  freeze(): FrozenRecords {
    const frozen = [...this.places];
    for (const place of frozen) {
      if (place !== null) {
        place.readers += 1;
      }
    }
    const slabOf = (address: RecordAddress): RecordSlab => {
      const place = at(frozen, slabNumberOf(address));
      assert(place !== null, 'a record lies in a slab that is held');
      return place.slab;
    };
    return {
      record: (address) => slabOf(address).recordAt(offsetOf(address)),
      stamp: (address) => slabOf(address).stampAt(offsetOf(address)),
      release: () => {
        this.thaw(frozen.splice(0));
      },
    };
  }

  /** Bytes of all records in use. */
  get liveBytes(): number {
    return this.bytesInUse;
  }

  /** Length of all slabs in bytes, without the spare ones. */
  get slabBytes(): number {
    return this.heldBytes;
  }

  /** @param head - `keyBytes` is the length of the key in bytes of UTF-8. */
  add(record: KeyRecord, head: RecordHead & { readonly keyBytes: number }): RecordAddress {
    const { place, offset, address } = this.reserve(recordBytes(record, head.keyBytes));
    place.slab.write(offset, record, head);
    return address;
  }

  /** Like {@link remove} and {@link add}. A record of the same size is overwritten unless it is frozen, which leaves no garbage. */
  replace(address: RecordAddress, record: KeyRecord, head: RecordHead & { readonly keyBytes: number }): RecordAddress {
    const { slab, readers } = this.placeAt(slabNumberOf(address));
    const offset = offsetOf(address);
    if (readers === 0 && aligned(slab.lengthAt(offset)) === aligned(recordBytes(record, head.keyBytes))) {
      slab.write(offset, record, head);
      return address;
    }
    this.remove(address);
    return this.add(record, head);
  }

  /** Like {@link add} for the record that a reader has just read. Its bytes are copied as they are. */
  addRead(record: RecordReader, head: RecordHead): RecordAddress {
    const { place, offset, address } = this.reserve(readRecordBytes(record));
    place.slab.writeRead(offset, record, head);
    return address;
  }

  /** Turns a record into garbage. @returns Its size in bytes. */
  remove(address: RecordAddress): number {
    const number = slabNumberOf(address);
    const place = this.placeAt(number);
    const length = aligned(place.slab.lengthAt(offsetOf(address)));
    place.live -= length;
    this.bytesInUse -= length;
    this.searchInBytes -= length;
    if (place.live === 0 && place !== this.open && number !== this.tidying?.number) {
      this.releaseSlab(number, place);
    }
    return length;
  }

  /** The value is a view, valid until the next change. */
  read(address: RecordAddress): StoredValue {
    return this.slabOf(address).storedAt(offsetOf(address));
  }

  /** What the record counts towards the quota. */
  cost(address: RecordAddress): number {
    return this.slabOf(address).costAt(offsetOf(address));
  }

  summary(address: RecordAddress): RecordSummary {
    return this.slabOf(address).summaryAt(offsetOf(address));
  }

  /** Its bytes are a view, valid until the next change. */
  held(address: RecordAddress): HeldRecord {
    return this.slabOf(address).heldAt(offsetOf(address));
  }

  form(address: RecordAddress): string {
    return this.slabOf(address).formAt(offsetOf(address));
  }

  compareForm(address: RecordAddress, form: string): number {
    return this.slabOf(address).compareFormAt(offsetOf(address), form);
  }

  modRevision(address: RecordAddress): number {
    return this.slabOf(address).modRevisionAt(offsetOf(address));
  }

  stamp(address: RecordAddress): Stamp {
    return this.slabOf(address).stampAt(offsetOf(address));
  }

  extra(address: RecordAddress): RecordExtra | null {
    return this.slabOf(address).extraAt(offsetOf(address));
  }

  /**
   * Moves records out of the slabs with the most garbage, as long as there is more garbage than tolerated.
   *
   * @param bytesMax - Bytes of records to check in this call. The last record may exceed it.
   * @returns Whether there may be more to do.
   */
  tidy(bytesMax: number, owner: RecordOwner, toleratedPart: number = garbagePart): boolean {
    for (let checkedBytes = 0; checkedBytes < bytesMax;) {
      this.tidying ??= this.nextToTidy(toleratedPart);
      if (this.tidying === null) {
        return false;
      }
      checkedBytes += this.tidyOne(this.tidying, owner);
    }
    return true;
  }

  /**
   * Frees or tidies a little, for a node that has time for it.
   *
   * @param isTight - Whether the node is short of memory.
   * @returns Whether there may be more to do.
   */
  reclaim(owner: RecordOwner, isTight: boolean): boolean {
    this.searchInBytes = 0;
    return this.pool.maybeFree() || this.tidy(reclaimedBytesMax, owner, isTight ? tightGarbagePart : garbagePart);
  }

  /** Checks the next record of a slab and moves it if it is in use. @returns Bytes that were checked. */
  private tidyOne(tidying: Tidying, owner: RecordOwner): number {
    const { number, offset } = tidying;
    const place = this.placeAt(number);
    if (offset >= place.used || place.live === 0) {
      assert(place.live === 0, 'every record in use was moved');
      this.tidying = null;
      this.releaseSlab(number, place);
      return 0;
    }
    const { slab } = place;
    const length = slab.lengthAt(offset);
    tidying.offset += aligned(length);
    const from = addressOf(number, offset);
    const slot = slab.slotAt(offset);
    if (owner.holds(slot, from)) {
      const taken = this.reserve(length);
      taken.place.slab.copy(taken.offset, { slab, offset, length });
      this.remove(from);
      owner.set(slot, taken.address);
    }
    return length;
  }

  /** The slab with the highest share of garbage that is not frozen; null if there is no more garbage than tolerated. */
  private nextToTidy(toleratedPart: number): Tidying | null {
    if (this.usedBytes <= this.bytesInUse * (1 + toleratedPart) + garbageAllowance || this.searchInBytes > 0) {
      return null;
    }
    let best: Tidying | null = null;
    let lowestLivePart = 1 / (1 + toleratedPart);
    for (const [number, place] of this.places.entries()) {
      if (place?.readers === 0 && place !== this.open && place.live / place.used < lowestLivePart) {
        lowestLivePart = place.live / place.used;
        best = { number, offset: 0 };
      }
    }
    this.searchInBytes = best === null ? garbageAllowance : 0;
    return best;
  }

  private thaw(frozen: readonly (Place | null)[]): void {
    this.searchInBytes = 0;
    for (const [number, place] of frozen.entries()) {
      if (place !== null) {
        place.readers -= 1;
        if (place.readers === 0 && this.places[number] !== place) {
          this.pool.add(place.slab);
        }
      }
    }
  }

  /** Reserves room for a record of `length` bytes. */
  private reserve(length: number): { place: Place; offset: number; address: RecordAddress } {
    const taken = aligned(length);
    const number = taken > sharingBytesMax ? this.addSlab(taken) : this.numberWithCapacity(taken);
    const place = this.placeAt(number);
    const offset = place.used;
    place.used += taken;
    this.usedBytes += taken;
    place.live += taken;
    this.bytesInUse += taken;
    return { place, offset, address: addressOf(number, offset) };
  }

  /** The number of the open slab. Opens another slab if that one has no room. */
  private numberWithCapacity(bytes: number): number {
    const { open } = this;
    if (open !== null && open.used + bytes <= open.slab.length) {
      return this.openNumber;
    }
    if (open?.live === 0) {
      this.releaseSlab(this.openNumber, open);
    }
    this.openNumber = this.addSlab(Math.max(bytes, nextSlabBytes(this.heldBytes)));
    this.open = this.placeAt(this.openNumber);
    return this.openNumber;
  }

  /** @returns The number of the new slab. */
  private addSlab(length: number): number {
    const number = this.vacant.pop() ?? this.places.length;
    const slab = this.pool.take(length);
    this.places[number] = { slab, used: 0, live: 0, readers: 0 };
    this.heldBytes += length;
    return number;
  }

  private releaseSlab(number: number, place: Place): void {
    this.places[number] = null;
    this.vacant.push(number);
    this.heldBytes -= place.slab.length;
    this.usedBytes -= place.used;
    if (place.readers === 0) {
      this.pool.add(place.slab);
    }
  }

  private slabOf(address: RecordAddress): RecordSlab {
    return this.placeAt(slabNumberOf(address)).slab;
  }

  private placeAt(number: number): Place {
    const place = this.places[number] ?? null;
    assert(place !== null, 'a record lies in a slab that is held');
    return place;
  }
}
