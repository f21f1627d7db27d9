import type { Context } from '../command.js';
import { treeLimits } from '../documents/limits.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { bytesOf, skippedLifetimes } from '../import-export/entry.js';
import type { Entry } from '../import-export/entry.js';
import { counted } from '../output/output.js';
import { differenceTo } from '../trees/difference.js';
import type { Tree } from '../trees/read-tree.js';
import { warnOfOverriding, writeTree } from '../trees/write-tree.js';
import type { WriteFlags } from '../trees/write-tree.js';

/** The most lasting kind of key that a folder has, in ascending order. */
export const findings = { nothing: 0, skipped: 1, expiring: 2, permanent: 3 } as const;

/** Collects the keys that a folder once had, or a single key, and writes them back. */
export class PastFolder {
  /** Their past is unknown, so they are neither written nor pruned. */
  readonly erased = new Set<string>();
  private readonly entries = new Map<string, Entry>();
  private readonly deadlines = new Map<string, number>();
  private readonly skipped = new Set<string>();
  private bytes = 0;

  constructor(
    readonly prefix: string,
    private readonly source: 'history' | 'backup',
    private readonly scope: Pick<Tree, 'isSingleKey'> = {},
  ) {}

  /** One of {@link findings}. */
  get finding(): number {
    if (this.entries.size === 0) {
      return this.skipped.size === 0 ? findings.nothing : findings.skipped;
    }
    return this.entries.size === this.deadlines.size ? findings.expiring : findings.permanent;
  }

  covers(key: string): boolean {
    return this.scope.isSingleKey === true ? key === this.prefix : key.startsWith(this.prefix);
  }

  /**
   * @param deadlineMs - When the key expires, by `performance.now()`.
   * @throws CommandFailure beyond the limits of an import.
   */
  add(entry: Entry, deadlineMs: number | null = null): void {
    const { keysMax, mebibytesMax } = treeLimits;
    this.entries.set(entry.key, entry);
    if (deadlineMs !== null) {
      this.deadlines.set(entry.key, deadlineMs);
    }
    this.bytes += bytesOf(entry);
    if (this.entries.size > keysMax || this.bytes > mebibytesMax * 2 ** 20) {
      throw new CommandFailure(
        `${JSON.stringify(this.prefix)} exceeds the limit of ${keysMax} keys or ${mebibytesMax} MiB. Nothing was changed. Run the command for each subfolder, or for longer prefixes with --literal.`,
        exitCodes.refused,
      );
    }
  }

  /** A key whose lease or TTL cannot be restored is neither written nor pruned. */
  skip(key: string): void {
    this.skipped.add(key);
  }

  /** An empty folder means a wrong prefix, revision or backup, and `--prune` would delete everything. @param place - Such as `at revision 7`. */
  requireKeys({ place, remedy }: { readonly place: string; readonly remedy: string }): void {
    if (this.entries.size === 0) {
      const found =
        this.skipped.size === 0
          ? 'no keys'
          : `only ${counted(this.skipped.size, 'key')} with ${skippedLifetimes(this.source)}`;
      throw new CommandFailure(
        `${JSON.stringify(this.prefix)} has ${found} ${place}. Nothing was changed. ${remedy}`,
        exitCodes.notFound,
      );
    }
  }

  async writeBack(context: Context<WriteFlags>, schemas?: Tree['schemas']): Promise<void> {
    const { prefix, source, entries, deadlines, skipped } = this;
    if (context.options.prune === true && this.scope.isSingleKey !== true && this.finding < findings.permanent) {
      throw new CommandFailure(
        `${JSON.stringify(prefix)} has no permanent keys in the ${source}, so --prune would delete all that it has now. Nothing was changed. Omit --prune to restore the keys with a TTL.`,
        exitCodes.notFound,
      );
    }
    const tree: Tree = {
      ...this.scope,
      prefix,
      source,
      entries,
      deadlines,
      schemas,
      skipped: [],
      expiring: skipped.size,
      excludes: (key) => skipped.has(key) || this.erased.has(key),
    };
    const difference = await differenceTo(context.client, tree, context.options);
    warnOfOverriding(difference, context.output);
    await writeTree(context, tree, difference);
  }
}
