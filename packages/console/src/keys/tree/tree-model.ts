import type { FolderPage } from 'raftdb-client';
import type { Scope } from '../../session/permissions.js';
import { folderOf, foldersAbove } from '../names.js';
import { Activity } from './activity.js';
import type { ChangedKeys } from './activity.js';
import { Folder } from './folder.js';
import type { Entry } from './folder.js';

export interface TreeSource {
  readonly list: (prefix: string, after: string | undefined, signal: AbortSignal) => Promise<FolderPage>;
  readonly changedKeys: ChangedKeys;
}

/** A line of the tree. For `previous` and `next`, which turn pages, `name` is the folder. */
export interface Row extends Omit<Entry, 'kind'> {
  readonly kind: Entry['kind'] | 'previous' | 'next';
  readonly label: string;
  /** From 1. */
  readonly level: number;
  readonly isOpen?: boolean;
}

/** Open folders beyond this many take turns, so the cost of a refresh does not grow with the tree. */
export const relistedFoldersMax = 3;

/** A link to a key can open hundreds of nested folders. */
const openedFoldersMax = 16;

/** The open folders of the tree. Each holds one page, however many keys it has. */
export class TreeModel {
  private readonly open = new Map<string, Folder>();
  private readonly activity: Activity;

  /** @param filter - If the scope is this prefix, its entries are the top level. Otherwise the parts of the scope are. */
  constructor(
    private readonly source: TreeSource,
    private readonly scope: Scope,
    private readonly filter: string,
  ) {
    this.activity = new Activity(source.changedKeys);
    scope.prefixes.slice(0, 1).forEach((prefix) => {
      this.expand(prefix);
    });
  }

  expand(prefix: string): void {
    this.open.set(prefix, this.open.get(prefix) ?? new Folder(prefix));
  }

  collapse(prefix: string): void {
    this.open.delete(prefix);
  }

  /** Opens the folders above a key. */
  reveal(key: string): void {
    for (const prefix of [...this.scope.prefixes.filter((root) => key.startsWith(root)), ...foldersAbove(key)]) {
      this.expand(prefix);
    }
  }

  turnPage(prefix: string, direction: 'previous' | 'next'): void {
    const folder = this.open.get(prefix);
    if (folder !== undefined && folder.revision !== null) {
      const { trail, next } = folder;
      this.open.set(
        prefix,
        new Folder(prefix, direction === 'previous' ? trail.slice(0, -1) : trail.concat(next ?? [])),
      );
    }
  }

  /** Lists the folders that were just opened, or else those that are most out of date. One request at a time. */
  async refresh(nowMs: number, signal: AbortSignal): Promise<Row[]> {
    const list = async (folder: Folder): Promise<number> => {
      const page = await this.source.list(folder.prefix, folder.trail.at(-1), signal);
      signal.throwIfAborted();
      folder.update(page, nowMs);
      return page.revision;
    };
    const known = this.visibleFolders()
      .filter((folder) => folder.revision !== null)
      .sort((one, other) => Number(one.revision) - Number(other.revision));
    let revision: number | null = null;
    for (const folder of known.slice(0, relistedFoldersMax)) {
      if (folder.revision !== revision) {
        revision = await list(folder);
      }
    }
    for (let count = 0; count < openedFoldersMax; count += 1) {
      const opened = this.visibleFolders().find((folder) => folder.revision === null);
      if (opened === undefined) {
        break;
      }
      revision = await list(opened);
    }
    if (revision !== null) {
      await this.activity.sample({ revision, nowMs }, signal);
    }
    this.open.forEach((folder) => {
      folder.expireMarks(nowMs);
    });
    return this.rows();
  }

  private visibleFolders(): Folder[] {
    const within = (prefix: string): Folder[] => {
      const folder = this.open.get(prefix);
      return folder
        ? [folder, ...folder.entries.flatMap(({ kind, name }) => (kind === 'folder' ? within(name) : []))]
        : [];
    };
    return this.scope.prefixes.flatMap(within);
  }

  private rows(): Row[] {
    const { prefixes, keys } = this.scope;
    if (prefixes[0] === this.filter) {
      return this.pageRows(this.filter, 1);
    }
    return [
      ...prefixes.flatMap((name) =>
        this.entryRows({ kind: 'folder', name }, name.endsWith('/') ? name : `${name}…`, 1),
      ),
      ...keys.flatMap((name) => this.entryRows({ kind: 'key', name }, name, 1)),
    ];
  }

  private pageRows(prefix: string, level: number): Row[] {
    const folder = this.open.get(prefix);
    if (folder === undefined) {
      return [];
    }
    const labelFrom = level === 1 ? 0 : folderOf(prefix).length;
    return [
      ...(folder.trail.length === 0
        ? []
        : [{ kind: 'previous', name: prefix, label: 'Previous page', level } as const]),
      ...folder.entries.flatMap((entry) => this.entryRows(entry, entry.name.slice(labelFrom) || entry.name, level)),
      ...(folder.next === null ? [] : [{ kind: 'next', name: prefix, label: 'Next page', level } as const]),
    ];
  }

  private entryRows(entry: Entry, label: string, level: number): Row[] {
    if (entry.kind === 'key') {
      return [{ ...entry, label, level }];
    }
    const mark = entry.mark ?? (this.activity.has(entry.name) ? 'changed' : undefined);
    return [
      { ...entry, label, level, mark, isOpen: this.open.has(entry.name) },
      ...this.pageRows(entry.name, level + 1),
    ];
  }
}
