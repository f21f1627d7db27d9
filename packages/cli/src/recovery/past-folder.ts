import type { Context } from '../command.js';
import { treeLimits } from '../documents/limits.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { bytesOf } from '../import-export/entry.js';
import type { Entry } from '../import-export/entry.js';
import { counted } from '../output/output.js';
import { differenceTo } from '../trees/difference.js';
import type { Tree } from '../trees/read-tree.js';
import { warnOfOverriding, writeTree } from '../trees/write-tree.js';
import type { WriteFlags } from '../trees/write-tree.js';

/** Collects the keys that a folder once had, or a single key, and writes them back. */
export class PastFolder {
  private readonly entries = new Map<string, Entry>();
  private readonly expiring = new Set<string>();
  private bytes = 0;

  constructor(
    readonly prefix: string,
    private readonly source: 'history' | 'backup',
    private readonly scope: Pick<Tree, 'isSingleKey'> = {},
  ) {}

  get hasPermanentKeys(): boolean {
    return this.entries.size > 0;
  }

  get hasExpiringKeys(): boolean {
    return this.expiring.size > 0;
  }

  covers(key: string): boolean {
    return this.scope.isSingleKey === true ? key === this.prefix : key.startsWith(this.prefix);
  }

  /** @throws CommandFailure beyond the limits of an import. */
  add(entry: Entry): void {
    const { keysMax, mebibytesMax } = treeLimits;
    this.entries.set(entry.key, entry);
    this.bytes += bytesOf(entry);
    if (this.entries.size > keysMax || this.bytes > mebibytesMax * 2 ** 20) {
      throw new CommandFailure(
        `${JSON.stringify(this.prefix)} exceeds the limit of ${keysMax} keys or ${mebibytesMax} MiB. Nothing was changed. Run the command for each subfolder, or for longer prefixes with --literal.`,
        exitCodes.refused,
      );
    }
  }

  /** A key that had a lease or a TTL is neither written nor pruned. */
  skip(key: string): void {
    this.expiring.add(key);
  }

  /** An empty folder means a wrong prefix, revision or backup, and `--prune` would delete everything. @param place - Such as `at revision 7`. */
  requireKeys({ place, remedy }: { readonly place: string; readonly remedy: string }): void {
    if (!this.hasPermanentKeys) {
      const found =
        this.expiring.size === 0 ? 'no keys' : `only ${counted(this.expiring.size, 'key')} with a lease or TTL`;
      throw new CommandFailure(
        `${JSON.stringify(this.prefix)} has ${found} ${place}. Nothing was changed. ${remedy}`,
        exitCodes.notFound,
      );
    }
  }

  async writeBack(context: Context<WriteFlags>, schemas?: Tree['schemas']): Promise<void> {
    const { prefix, source, entries, expiring } = this;
    const tree: Tree = {
      ...this.scope,
      prefix,
      source,
      entries,
      schemas,
      skipped: [],
      expiring: expiring.size,
      excludes: (key) => expiring.has(key),
    };
    const difference = await differenceTo(context.client, tree, context.options);
    warnOfOverriding(difference, context.output);
    await writeTree(context, tree, difference);
  }
}
