import type { UsageReport } from '../../shared/protocol/usage.js';
import type { UsageRun } from '../../state-machine/index.js';

interface Folder {
  readonly prefix: string;
  keys: number;
  bytes: number;
}

/** Sums up the runs of a count and keeps the largest folders, in memory that does not grow with their number. */
export class FolderRanking {
  private readonly total = { keys: 0, bytes: 0, folderCount: 0 };
  /** The last one may still grow. */
  private folders: Folder[] = [];

  constructor(private readonly limit: number) {}

  /** @param runs - Those of one folder must follow each other, also across calls. */
  add(runs: readonly UsageRun[]): void {
    for (const { folder, keys, bytes } of runs) {
      this.total.keys += keys;
      this.total.bytes += bytes;
      if (folder !== null) {
        const sum = this.sumOf(folder);
        sum.keys += keys;
        sum.bytes += bytes;
      }
    }
  }

  result(): Omit<UsageReport, 'prefix' | 'partial'> {
    return { ...this.total, folders: this.largest() };
  }

  private sumOf(prefix: string): Folder {
    const last = this.folders.at(-1);
    if (last?.prefix === prefix) {
      return last;
    }
    if (this.folders.length >= 2 * this.limit) {
      this.folders = this.largest();
    }
    const folder = { prefix, keys: 0, bytes: 0 };
    this.folders.push(folder);
    this.total.folderCount += 1;
    return folder;
  }

  /** The sort is stable, so folders of one size stay in the order of their names. */
  private largest(): Folder[] {
    return this.folders.toSorted((left, right) => right.bytes - left.bytes).slice(0, this.limit);
  }
}
