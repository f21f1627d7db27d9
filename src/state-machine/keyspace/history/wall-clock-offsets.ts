import { stampLevel } from '../../commands/levels.js';
import type { LogContext } from '../../tables/log-context.js';
import type { EntryHasher } from '../../tables/state-checksum.js';

/** Maximum number of segments, so that frequent leader changes cannot fill the memory. */
const segmentsMax = { forHistory: 1000, forStamps: 10_000 } as const;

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

  constructor(private readonly context: LogContext) {}

  get segments(): readonly ClockSegment[] {
    return this.list;
  }

  set(segment: ClockSegment): void {
    const earlier = this.list.filter(({ sinceRevision }) => sinceRevision < segment.sinceRevision);
    this.list = [...earlier, segment].slice(-(this.hasStamps ? segmentsMax.forStamps : segmentsMax.forHistory));
  }

  /** Takes the {@link segments} of a snapshot. */
  load(segments: readonly ClockSegment[]): void {
    this.list = segments;
  }

  /** Discards the segments that apply only to revisions up to `oldest`, unless stamps may need them. */
  forgetBefore(oldest: number): void {
    const second = this.list[1];
    if (second !== undefined && second.sinceRevision <= oldest && !this.hasStamps) {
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

  private get hasStamps(): boolean {
    return this.context.level >= stampLevel;
  }
}
