import { randomUUID } from 'node:crypto';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { JsonFormat } from '../../json-format.js';
import { isBytes } from '../../values/bytes.js';
import { parseWithBytes, withBase64 } from '../../values/wire-form.js';
import { treeBelow } from '../../values/key-tree.js';
import { isDocument } from './config-options.js';
import type { ConfigOptions } from './config-options.js';

export type Entries = readonly (readonly [key: string, value: unknown])[];

/**
 * The file with the last known values of a document or a folder.
 *
 * It holds the document or the tree. Bytes, a document that is an array, and values in a format such as `exactJson` cannot be restored
 * from that: it then holds the items of a listing.
 */
export class ConfigCopy {
  constructor(
    private readonly file: string,
    private readonly options: ConfigOptions<unknown>,
    private readonly format: JsonFormat,
  ) {}

  async read(): Promise<unknown> {
    const text = await readFile(this.file, 'utf8');
    if (!isListing(text)) {
      return this.format.parse(text);
    }
    const items = parseWithBytes(text, this.format) as readonly { readonly key: string; readonly value: unknown }[];
    return this.contentOf(items.map(({ key, value }) => [key, value]));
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
    if (!entries.some(([, value]) => isBytes(value))) {
      const content = this.contentOf(entries);
      const text = format.stringify(content) ?? '';
      if (!isListing(text) && (format === JSON || isDeepStrictEqual(format.parse(text), content))) {
        return text;
      }
    }
    return format.stringify(entries.map(([key, value]) => withBase64({ key, value }))) ?? '';
  }

  private contentOf(entries: Entries): unknown {
    return isDocument(this.options) ? entries[0]?.[1] : treeBelow(this.options.prefix, entries);
  }
}

function isListing(text: string): boolean {
  return text.trimStart().startsWith('[');
}
