import { shiftExpiries } from '../../state-machine/index.js';
import type { KeyValueStore } from '../../state-machine/index.js';

/** Relates the start of a restore to the wall clock and to the log time. TTLs run from then on, however long the upload takes. */
export class RestoreClock {
  /** The start in Unix time. */
  readonly startMs: number = Date.now();
  private readonly monotonicStartMs = performance.now();
  private logStartMs: number | null = null;

  constructor(private readonly store: Pick<KeyValueStore, 'peek'>) {}

  /**
   * Turns the times that keys had left at the start into expiries of this cluster, in place. The first call must directly follow `begin`,
   * because the time of an idle store can be hours old.
   */
  toLogTime(records: Uint8Array): void {
    this.logStartMs ??= this.store.peek().timeMs - Math.ceil(performance.now() - this.monotonicStartMs);
    shiftExpiries(records, this.logStartMs);
  }
}
