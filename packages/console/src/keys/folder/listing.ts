import type { FolderOptions, FolderPage, RaftdbClient } from 'raftdb-client';
import { valueFrom } from '../../lib/value.js';
import { readVisibility } from '../../schemas/concealment.js';
import type { Connection } from '../../session/connection.js';
import { compareNames } from '../names.js';
import { previewBytesMax, previewOf, transferBytesOf } from '../previews.js';
import type { Entry } from '../tree/folder.js';

export interface ListedEntry extends Pick<Entry, 'kind' | 'name' | 'modRevision'> {
  /** Missing for a folder, and for a value that was not read. */
  readonly preview?: string | undefined;
  readonly isConcealed?: boolean;
}

/** A larger page is not polled with its values. */
const pageBytesMax = 256 * 1024;

/** One page of a folder with previews of its values, to be read repeatedly. */
export class Listing {
  private isLarge = false;
  private bytesLeft = previewBytesMax;
  private known = new Map<string, ListedEntry>();

  constructor(
    private readonly connection: Connection,
    private readonly prefix: string,
    private readonly range: Pick<FolderOptions, 'after' | 'pageSize'>,
  ) {}

  async read(signal: AbortSignal): Promise<{ readonly entries: ListedEntry[]; readonly next: string | null }> {
    const { items, prefixes, next } = await this.readPage(signal);
    const entries = prefixes.map((name): ListedEntry => ({ kind: 'folder', name }));
    for (const { key: name, modRevision, value } of items) {
      const entry = { kind: 'key', name, modRevision } as const;
      entries.push(
        this.isLarge ? await this.withPreview(entry, signal) : { ...entry, preview: previewOf(valueFrom(value)) },
      );
    }
    this.known = new Map(entries.map((entry) => [entry.name, entry]));
    entries.sort((one, other) => compareNames(one.name, other.name));
    const visibilityOf = await readVisibility(this.connection.client, entries, signal);
    const isConcealed = ({ kind, name }: ListedEntry): boolean => kind === 'key' && visibilityOf(name) !== 'visible';
    return { entries: entries.map((entry) => ({ ...entry, isConcealed: isConcealed(entry) })), next };
  }

  private async readPage(signal: AbortSignal): Promise<FolderPage> {
    const read = (client: RaftdbClient, until: AbortSignal): Promise<FolderPage> =>
      client.page(this.prefix, {
        ...this.range,
        delimiter: '/',
        keysOnly: this.isLarge,
        level: 'stale',
        signal: until,
      });
    if (!this.isLarge) {
      try {
        return await this.connection.readAtMost(pageBytesMax, signal, read);
      } catch (error) {
        if (!(error instanceof RangeError)) {
          throw error;
        }
        this.isLarge = true;
      }
    }
    return read(this.connection.client, signal);
  }

  private async withPreview(entry: ListedEntry, signal: AbortSignal): Promise<ListedEntry> {
    const known = this.known.get(entry.name);
    if (known && known.modRevision === entry.modRevision) {
      return known;
    }
    const item = this.bytesLeft > 0 && (await this.connection.client.getItem(entry.name, { level: 'stale', signal }));
    if (!item) {
      return entry;
    }
    const value = valueFrom(item.value);
    const read = { ...entry, modRevision: item.modRevision, preview: previewOf(value) };
    this.bytesLeft -= transferBytesOf(value);
    this.known.set(entry.name, read);
    return read;
  }
}
