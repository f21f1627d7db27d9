import type { EntryHasher } from '../../tables/state-checksum.js';

/** Most times that are remembered: leaders that follow each other quickly must not fill the memory. */
const segmentsMax = 1000;

/** What a leader said about the time of day. */
export interface ClockSegment {
  /** It holds for the revisions above this one, up to the next segment. */
  readonly sinceRevision: number;
  /** Milliseconds from 1970 to the begin of the log's time. */
  readonly epochMs: number;
}

/** Translates the time of the log into time of day, by the clocks of the leaders. Only people read it. */
export class WallClockOffsets {
  private list: readonly ClockSegment[] = [];

  get segments(): readonly ClockSegment[] {
    return this.list;
  }

  set(segment: ClockSegment): void {
    const earlier = this.list.filter(({ sinceRevision }) => sinceRevision < segment.sinceRevision);
    this.list = [...earlier, segment].slice(-segmentsMax);
  }

  /** Forgets what concerns only revisions up to `oldest`. */
  forgetBefore(oldest: number): void {
    const second = this.list[1];
    if (second !== undefined && second.sinceRevision <= oldest) {
      this.list = this.list.filter((_, place) => (this.list[place + 1]?.sinceRevision ?? Infinity) > oldest);
    }
  }

  /** Milliseconds since 1970; null if no leader has said it yet. */
  timeOfDay({ revision, timeMs }: { readonly revision: number; readonly timeMs: number }): number | null {
    const epochMs = this.epochOf(revision);
    return epochMs === null ? null : epochMs + timeMs;
  }

  /** The `epochMs` that applies to a revision; null if there is none yet. */
  epochOf(revision: number): number | null {
    return this.list.findLast(({ sinceRevision }) => sinceRevision < revision)?.epochMs ?? null;
  }

  /** Adds all that it knows to a hash. */
  addTo(hasher: EntryHasher): EntryHasher {
    this.list.forEach(({ sinceRevision, epochMs }) => hasher.number(sinceRevision).number(epochMs));
    return hasher;
  }
}
