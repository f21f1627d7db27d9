import { applicationPrefix } from '../availability/protocol.js';
import { checkValues } from '../checks/values.js';
import type { WriteIndex } from '../checks/write-index.js';
import type { WatchedChange } from '../../../support/watch/events.js';
import type { Finding } from '../workload/observation.js';
import { nameOfValue } from '../workload/values.js';
import { isWanted } from './manner.js';
import type { Manner } from './manner.js';

/** A part of the history that a reader got without a gap. */
export interface Span {
  /** It has every change after this revision... */
  readonly after: number;
  /** ...up to this one. */
  to: number;
}

/** Who reads. */
export interface LedgerReader {
  readonly name: string;
  readonly manner: Manner;
  readonly spans: readonly Span[];
}

interface Entry {
  readonly revision: number;
  readonly key: string;
  /** The name of the value; null: the key was deleted. */
  readonly value: string | null;
  readonly text: string;
  /** A bit for each reader. */
  seenBy: number;
}

/** Readers that a number has bits for. */
const readersMax = 31;

/**
 * All changes that any reader ever got, each once, with who got it.
 *
 * No reader is the measure of the others: what one of them got, all must have got that follow the key and say that they have
 * everything around it; and acknowledged writes must be there.
 */
export class Ledger {
  private readonly readers: LedgerReader[] = [];
  private readonly entries = new Map<string, Entry>();

  /** @returns The number of the reader. */
  join(reader: LedgerReader): number {
    if (this.readers.length === readersMax) {
      throw new RangeError(`a ledger has ${readersMax} readers at most`);
    }
    return this.readers.push(reader) - 1;
  }

  /** The revisions with changes. */
  get revisions(): number[] {
    return [...new Set([...this.entries.values()].map(({ revision }) => revision))].sort((left, right) => left - right);
  }

  /** Notes a change that a reader got. @returns What is wrong with it; null: nothing. */
  add(reader: number, revision: number, change: WatchedChange): string | null {
    const { key, type, createRevision, version } = change;
    const value = type === 'delete' ? null : nameOfValue(String(change.value));
    const text = JSON.stringify([value, createRevision, version]);
    const name = nameOf(revision, key);
    const entry = this.entries.get(name) ?? { revision, key, value, text, seenBy: 0 };
    this.entries.set(name, entry);
    if (entry.text !== text) {
      return `revision ${revision} of ${key} is ${entry.text} to one reader, and ${text} to another`;
    }
    const bit = 1 << reader;
    const isSecond = (entry.seenBy & bit) !== 0;
    entry.seenBy |= bit;
    return isSecond ? `revision ${revision} of ${key} came twice` : null;
  }

  /** What readers missed, and what nobody wrote. */
  judge(index: WriteIndex): Finding[] {
    const entries = [...this.entries.values()];
    const seen = entries.flatMap(({ key, value, revision }) =>
      value === null || key.startsWith(applicationPrefix) ? [] : [{ key, value, revision, seenBy: 'a watch' }],
    );
    return [...this.missed(entries), ...this.unheard(index), ...checkValues(index, seen)];
  }

  private missed(entries: readonly Entry[]): Finding[] {
    return this.readers.flatMap((reader, number) =>
      entries
        .filter(({ seenBy, revision, key }) => (seenBy & (1 << number)) === 0 && isDue(reader, revision, key))
        .map(({ revision, key, text }) => {
          return { check: 'watches', text: `${reader.name} missed revision ${revision} of ${key}: ${text}` };
        }),
    );
  }

  /** Acknowledged writes that should have come to a reader, and came to none. */
  private unheard({ writes }: WriteIndex): Finding[] {
    return writes.flatMap(({ key, value, revision }) => {
      const isHeard = revision === null || this.entries.get(nameOf(revision, key))?.value === value;
      const reader = isHeard ? undefined : this.readers.find((each) => isDue(each, revision, key));
      return reader === undefined
        ? []
        : [
            {
              check: 'watches',
              text: `${reader.name} did not get ${value ?? 'the end'} of ${key}, revision ${revision ?? 0}`,
            },
          ];
    });
  }
}

function nameOf(revision: number, key: string): string {
  return `${revision} ${key}`;
}

function isDue({ manner, spans }: LedgerReader, revision: number, key: string): boolean {
  return isWanted(manner, key) && spans.some(({ after, to }) => after < revision && revision <= to);
}
