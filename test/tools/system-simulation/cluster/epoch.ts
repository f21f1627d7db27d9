import type { Change, Item } from '../../../../src/shared/protocol/answers.js';
import { revisionBump } from '../../../../src/shared/rules/revision-bump.js';
import type { Entry, Member } from '../../../../src/raft/index.js';
import { decodeCommand } from '../../../../src/state-machine/index.js';
import type { CommandResult, KeyValueStore, StoredValue } from '../../../../src/state-machine/index.js';
import type { ServerModule } from '../product/load.js';
import type { Covers, Retention } from './retention.js';

/** A log entry that some node has applied. */
export interface Commit {
  readonly entry: Entry;
  /** When the first node applied it, in virtual time. */
  readonly atMs: number;
  /** Of the state after it. */
  readonly checksum: string;
  /** Null unless the entry is a command. */
  readonly result: CommandResult | null;
  /** A batch has one for each write. */
  readonly revisions: readonly Revision[];
}

/** The changes of keys by one write. */
export interface Revision extends Pick<Commit, 'entry' | 'atMs'> {
  readonly revision: number;
  readonly changes: readonly Change[];
  /** Whether a restore or a recovery has raised the revision. `changes` then puts all keys that exist. */
  readonly isRestore: boolean;
}

/** The committed log under one cluster id, and the state that follows from it: the truth that the checks compare with. */
export class Epoch {
  /** The entry with index 1 comes first. */
  readonly commits: Commit[] = [];
  readonly log: Revision[] = [];
  members: readonly Member[] = [];
  /** When the next epoch began. */
  endedMs = Infinity;
  /** A replica that never crashes and never loads a snapshot. */
  readonly store: KeyValueStore;
  private readonly items = new Map<string, Item>();

  /**
   * @param generation - The number of epochs before this one.
   * @param origin - The generation that was bootstrapped, and from which this one descends by recoveries.
   */
  constructor(
    private readonly server: ServerModule,
    readonly clusterId: string,
    readonly generation: number,
    readonly origin: number,
    readonly retention: Retention,
  ) {
    this.store = new server.KeyValueStore();
  }

  append(entry: Entry, atMs: number): Commit {
    const { store } = this;
    const before = store.revision();
    const result = entry.kind === 'command' ? store.apply(entry) : null;
    if (entry.kind === 'configuration') {
      this.members = this.server.decodeConfiguration(entry.data).members;
    }

    // A restore counts from the revision at which it began.
    const isRestore = store.revision() - before > revisionBump / 2;
    const found = isRestore ? new Map([[store.revision(), this.allKeys()]]) : this.changesAfter(before);
    const revisions = Array.from(found, ([revision, changes]) => ({ entry, atMs, revision, changes, isRestore }));
    for (const revision of revisions) {
      this.log.push(revision);
      this.retention.onRevision(revision, this.items);
      replay(revision, this.items);
    }
    // A refused or repeated erase does not count.
    const command = store.erasedIndex === entry.index ? decodeCommand(entry.data).command : null;
    if (command?.kind === 'erase') {
      this.retention.onErase(command.key, entry.index);
    }
    const commit = { entry, atMs, checksum: store.checksum(), result, revisions };
    this.commits.push(commit);
    return commit;
  }

  /** The keys under a prefix, now or at a revision. */
  itemsAt(prefix: string, revision?: number): Map<string, Item> {
    return this.coveredAt((key) => key.startsWith(prefix), revision);
  }

  coveredAt(covers: Covers, revision?: number): Map<string, Item> {
    const items = revision === undefined ? this.items : new Map<string, Item>();
    for (const earlier of revision === undefined ? [] : this.log.filter((each) => each.revision <= revision)) {
      replay(earlier, items);
    }
    return new Map([...items].filter(([key]) => covers(key)));
  }

  private changesAfter(before: number): Map<number, Change[]> {
    const { keyspace } = this.store.read();
    const found = new Map<number, Change[]>();
    if (keyspace.oldestRevision > before) {
      throw new Error('The changes of one entry exceed the history.');
    }
    for (const { revision, key, stored, reason } of keyspace.historyReader.changesAfter(before, 0)) {
      const change: Change =
        stored === null ? { type: 'delete', key, reason: reason ?? 'deleted' } : putOf(key, stored);
      found.set(revision, [...(found.get(revision) ?? []), change]);
    }
    return found;
  }

  private allKeys(): Change[] {
    const { items } = this.store.read().keyspace.current.list({ prefix: '', after: null, limit: Infinity });
    return items.map((item) => putOf(item.key, item));
  }
}

function putOf(key: string, { value, createRevision, modRevision, version }: StoredValue): Change {
  return { type: 'put', key, value: JSON.parse(Buffer.from(value).toString()), createRevision, modRevision, version };
}

function replay({ changes, isRestore }: Revision, items: Map<string, Item>): void {
  if (isRestore) {
    items.clear();
  }
  for (const change of changes) {
    if (change.type === 'put') {
      items.set(change.key, change);
    } else {
      items.delete(change.key);
    }
  }
}
