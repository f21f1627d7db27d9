import { foldersAbove } from '../names.js';
import { markMs } from './folder.js';

/** The keys that changed after a revision. It may reject, for instance if they are too many. */
export type ChangedKeys = (since: number, signal: AbortSignal) => Promise<readonly string[]>;

export const sampleRevisionsMax = 200;
const busyPauseMs = 5000;

/**
 * Finds the folders in which keys change, which no listing shows.
 *
 * A watch would send every write to the page and slow a busy cluster down. This reads only the latest revisions, and
 * less often when there are more than it reads.
 */
export class Activity {
  private revision: number | null = null;
  private pausedUntilMs = 0;
  private readonly changedMs = new Map<string, number>();

  constructor(private readonly changedKeys: ChangedKeys) {}

  has(folder: string): boolean {
    return this.changedMs.has(folder);
  }

  async sample(
    { revision, nowMs }: { readonly revision: number; readonly nowMs: number },
    signal: AbortSignal,
  ): Promise<void> {
    for (const [folder, changedMs] of this.changedMs) {
      if (nowMs - changedMs >= markMs) {
        this.changedMs.delete(folder);
      }
    }
    this.revision ??= revision;
    if (revision <= this.revision || nowMs < this.pausedUntilMs) {
      return;
    }
    const since = Math.max(this.revision, revision - sampleRevisionsMax);
    // The listings report what is wrong with the node. A lost sample only loses marks.
    const keys = await this.changedKeys(since, signal).catch(() => null);
    signal.throwIfAborted();
    if (keys === null || since > this.revision || keys.length > sampleRevisionsMax) {
      this.pausedUntilMs = nowMs + busyPauseMs;
    }
    this.revision = revision;
    keys?.flatMap(foldersAbove).forEach((folder) => this.changedMs.set(folder, nowMs));
  }
}
