import { assert } from '../../../shared/lib/assert.js';
import { EntryHasher } from '../../tables/state-checksum.js';
import type { Hash64 } from '../../tables/state-checksum.js';

/** Distinguishes the hash of an author from those of the other parts of the state. */
const hashDomain = 17;

/** Of the 64 bits of a stamp. The others hold a time of up to 557 years. */
const authorBits = 20;
const authorMask = (1 << authorBits) - 1;
const timeMsUntil = 2 ** (64 - authorBits);
const wordValues = 2 ** 32;

/** Who wrote a value, and when. */
export interface Authorship {
  /** Empty if it is not known. */
  readonly tokenName: string;
  /** The time of the log. */
  readonly timeMs: number;
}

/** An {@link Authorship} as a record stores it, in two signed integers of 32 bits (ADR 45). */
export interface Stamp {
  /** The upper bits of the time, then the id of the author. */
  readonly high: number;
  /** The lower bits of the time. */
  readonly low: number;
}

export const noStamp: Stamp = { high: 0, low: 0 };

interface Author {
  readonly id: number;
  readonly name: string;
  readonly nameHash: number;
  /** The number of records with its id. */
  stampCount: number;
}

/** The authors by their ids, at one moment. */
export type FrozenAuthors = readonly (Pick<Author, 'name'> | undefined)[];

/** Makes and reads the stamps of a map's records. It keeps an author until its last stamp is released, and then reuses the id. */
export class Stamps {
  private readonly byName = new Map<string, Author>();
  private readonly byId: (Author | undefined)[] = [undefined];
  private readonly vacantIds: number[] = [];
  /** The author of the latest stamp, which saves most writes the lookup. */
  private latest: Author | null = null;

  /** @param authorsMax - It decides what a key shows, so a change needs a new feature level. Only tests pass their own. */
  constructor(private readonly authorsMax = 100_000) {}

  /** Whether {@link add} omits a name that no stamp has yet. */
  get isFull(): boolean {
    return this.byName.size >= this.authorsMax;
  }

  /** The caller must {@link release} the stamp with its record. */
  add({ tokenName, timeMs }: Authorship): Stamp {
    if (timeMs >= timeMsUntil) {
      return noStamp;
    }
    if (this.latest?.name !== tokenName) {
      this.latest = this.byName.get(tokenName) ?? this.authorNamed(this.isFull ? '' : tokenName);
    }
    this.latest.stampCount += 1;
    return { high: ((timeMs / wordValues) << authorBits) | this.latest.id, low: timeMs | 0 };
  }

  /** The id for a name in a snapshot, whose writer has observed the limit. Ids count up from 1 until a stamp is released. */
  loadAuthor(name: string): number {
    return this.authorNamed(name).id;
  }

  /** Like {@link add} for a stamp in a snapshot. */
  load(stamp: Stamp): void {
    const author = this.authorOf(stamp);
    if (author !== undefined) {
      author.stampCount += 1;
    }
  }

  release(stamp: Stamp): void {
    const author = this.authorOf(stamp);
    if (author === undefined) {
      return;
    }
    author.stampCount -= 1;
    if (author.stampCount === 0) {
      this.byName.delete(author.name);
      this.byId[author.id] = undefined;
      this.vacantIds.push(author.id);
      this.latest = null;
    }
  }

  read(stamp: Stamp): Authorship | null {
    const author = this.authorOf(stamp);
    const timeMs = (stamp.high >>> authorBits) * wordValues + (stamp.low >>> 0);
    return author === undefined ? null : { tokenName: author.name, timeMs };
  }

  /**
   * Puts a stamp into the hash of a record, or takes it out again. The checksum adds its hashes, so with an exclusive or it also
   * covers which key has which stamp. The record's hash is mixed already, so two multiplications are enough for the time.
   */
  toggleIn(hash: Hash64, stamp: Stamp): Hash64 {
    const author = this.authorOf(stamp);
    if (author === undefined) {
      return hash;
    }
    const time = Math.imul(stamp.low, 0x9e3779b1) ^ (stamp.high >>> authorBits);
    return { high: hash.high ^ author.nameHash ^ Math.imul(time, 0x85ebca6b), low: hash.low ^ time };
  }

  freeze(): FrozenAuthors {
    return this.byId.slice();
  }

  private authorNamed(name: string): Author {
    let author = this.byName.get(name);
    if (author === undefined) {
      const nameHash = new EntryHasher(hashDomain).text(name).finish().low;
      author = { id: this.vacantIds.pop() ?? this.byId.length, name, nameHash, stampCount: 0 };
      this.byName.set(name, author);
      this.byId[author.id] = author;
    }
    return author;
  }

  /** Undefined for {@link noStamp}. */
  private authorOf(stamp: Stamp): Author | undefined {
    const id = authorIdOf(stamp);
    const author = this.byId[id];
    assert(author !== undefined || id === 0, 'an author outlasts its stamps');
    return author;
  }
}

/** From 1; 0 for {@link noStamp}. It differs between nodes. */
export function authorIdOf({ high }: Stamp): number {
  return high & authorMask;
}

export function withAuthorId({ high, low }: Stamp, id: number): Stamp {
  return { high: (high & ~authorMask) | id, low };
}
