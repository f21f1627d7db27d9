import { randomUUID } from 'node:crypto';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { FileQueue } from '../../../../../src/shared/io/file-queue.js';
import { isStandard } from '../../json-format.js';
import type { JsonFormat } from '../../json-format.js';
import { isBytes } from '../../values/bytes.js';
import { parseWithBytes, withBase64 } from '../../values/wire-form.js';
import { treeBelow } from '../../values/key-tree.js';
import { isDocument } from './config-options.js';
import type { ConfigOptions } from './config-options.js';

export type Entries = readonly (readonly [key: string, value: unknown])[];

/** One for all copies, which usually share a volume. */
const queue = new FileQueue();

/** The latest content of each file that waits in the queue. */
const unsaved = new Map<string, string>();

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
    const text = await queue.run(this.file, () => readFile(this.file, 'utf8'));
    if (!isListing(text)) {
      return this.format.parse(text);
    }
    const items = parseWithBytes(text, this.format) as readonly { readonly key: string; readonly value: unknown }[];
    return this.contentOf(items.map(({ key, value }) => [key, value]));
  }

  /** Replaces the file as a whole. @throws HungFileError if its volume hangs. The latest entries are still saved when that ends. */
  async write(entries: Entries): Promise<void> {
    const isQueued = unsaved.has(this.file);
    unsaved.set(this.file, this.textOf(entries));
    await new Promise<void>((resolve, reject) => {
      queue.run(this.file, () => this.saveLatest(), isQueued ? undefined : reject).then(resolve, reject);
    });
  }

  private async saveLatest(): Promise<void> {
    const text = unsaved.get(this.file);
    if (text === undefined) {
      return;
    }
    unsaved.delete(this.file);
    // Several replicas can share a folder, and in containers also a process id.
    const draft = `${this.file}.${randomUUID()}`;
    try {
      await writeFile(draft, text, { mode: 0o600, flush: true });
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
      if (!isListing(text) && (isStandard(format) || isDeepStrictEqual(format.parse(text), content))) {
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
