import type { EntryHasher } from '../../tables/state-checksum.js';

/** Maximum number of segments, so that frequent leader changes cannot fill the memory. */
const segmentsMax = 1000;

/** The offset between log time and wall-clock time, as reported by a leader. */
export interface ClockSegment {
  /** The segment applies to the revisions above this one, up to the next segment. */
  readonly sinceRevision: number;
  /** Wall-clock time at log time 0, in milliseconds since the Unix epoch. */
  readonly epochMs: number;
}

/** Converts log time to wall-clock time, according to the leaders' clocks. The result is for display only. */
export class WallClockOffsets {
  private list: readonly ClockSegment[] = [];

  get segments(): readonly ClockSegment[] {
    return this.list;
  }

  set(segment: ClockSegment): void {
    const earlier = this.list.filter(({ sinceRevision }) => sinceRevision < segment.sinceRevision);
    this.list = [...earlier, segment].slice(-segmentsMax);
  }

  /** Discards the segments that apply only to revisions up to `oldest`. */
  forgetBefore(oldest: number): void {
    const second = this.list[1];
    if (second !== undefined && second.sinceRevision <= oldest) {
      this.list = this.list.filter((_, index) => (this.list[index + 1]?.sinceRevision ?? Infinity) > oldest);
    }
  }

  /** Milliseconds since the Unix epoch; null if no leader has reported an offset for the revision yet. */
  timeOfDay({ revision, timeMs }: { readonly revision: number; readonly timeMs: number }): number | null {
    const epochMs = this.epochOf(revision);
    return epochMs === null ? null : epochMs + timeMs;
  }

  /** The `epochMs` that applies to a revision; null if there is none yet. */
  epochOf(revision: number): number | null {
    return this.list.findLast(({ sinceRevision }) => sinceRevision < revision)?.epochMs ?? null;
  }

  /** Adds all segments to a hash. */
  addTo(hasher: EntryHasher): EntryHasher {
    this.list.forEach(({ sinceRevision, epochMs }) => hasher.number(sinceRevision).number(epochMs));
    return hasher;
  }
}
