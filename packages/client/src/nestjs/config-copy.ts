import { randomUUID } from 'node:crypto';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { JsonFormat } from '../json-format.js';
import { treeBelow } from './config-tree.js';

export type Entries = readonly (readonly [key: string, value: unknown])[];

/**
 * The file with the last known values of a prefix.
 *
 * It holds their tree. A format such as `exactJson` cannot restore its values from that, and gets the items of a listing instead.
 */
export class ConfigCopy {
  constructor(
    private readonly file: string,
    private readonly prefix: string,
    private readonly format: JsonFormat,
  ) {}

  async read(): Promise<unknown> {
    const saved = this.format.parse(await readFile(this.file, 'utf8'));
    if (!Array.isArray(saved)) {
      return saved;
    }
    const items = saved as readonly { readonly key: string; readonly value: unknown }[];
    return treeBelow(
      this.prefix,
      items.map(({ key, value }) => [key, value]),
    );
  }

  /** Replaces the file as a whole. */
  async write(entries: Entries): Promise<void> {
    // Several replicas can share a folder, and in containers also a process id.
    const draft = `${this.file}.${randomUUID()}`;
    try {
      await writeFile(draft, this.textOf(entries), { mode: 0o600, flush: true });
      await rename(draft, this.file);
    } catch (error) {
      await rm(draft, { force: true });
      throw error;
    }
  }

  private textOf(entries: Entries): string {
    const { format } = this;
    const tree = treeBelow(this.prefix, entries);
    const text = format.stringify(tree) ?? '';
    return format === JSON || isDeepStrictEqual(format.parse(text), tree)
      ? text
      : (format.stringify(entries.map(([key, value]) => ({ key, value }))) ?? '');
  }
}
