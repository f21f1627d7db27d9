import { assert, at } from '../../shared/lib/assert.js';
import { Configuration, decodeConfiguration } from './configuration.js';
import { ConfigurationHistory } from './configuration-history.js';
import type { SnapshotMetadata } from './snapshot-metadata.js';
import type { Entry, LogIndex, Term } from './types.js';
import { MemoryLog } from './memory-log.js';
import { WriteTracker } from './write-tracker.js';

/**
 * The log as the algorithm sees it: the snapshot, the entries in memory, which of them are durable, and the
 * configurations that they contain.
 */
export class RaftLog {
  readonly writes: WriteTracker;
  private memory: MemoryLog;
  private history: ConfigurationHistory;
  private latestSnapshot: SnapshotMetadata | null;
  /** If set, the next write discards the stored log and restarts it after this position. */
  private resetTo: { readonly index: LogIndex; readonly term: Term } | null = null;

  /**
   * @param snapshot - The newest snapshot, or null if there is none.
   * @param stored - The entries loaded from storage. They may begin before the snapshot's last index. If they neither
   *   contain nor directly follow its last entry, they are discarded: the node crashed after the snapshot became
   *   durable and before the log was reset.
   */
  constructor(snapshot: SnapshotMetadata | null, stored: readonly Entry[]) {
    this.latestSnapshot = snapshot;
    const anchor = { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 };
    const usable = reachesAnchor(stored, anchor) ? stored : [];
    this.memory = new MemoryLog(baseOf(usable, anchor));
    this.history = new ConfigurationHistory(anchor.index, snapshot?.configuration ?? Configuration.empty);
    for (const entry of usable.filter((candidate) => candidate.index > this.memory.baseIndex)) {
      this.memory.append(entry);
      this.recordConfiguration(entry, anchor.index);
    }
    this.writes = new WriteTracker(this.lastIndex);
    // An empty log is reset too: the process may have crashed before it stored the snapshot's last position.
    this.resetTo = usable.length < stored.length || (stored.length === 0 && anchor.index > 0) ? anchor : null;
  }

  get lastIndex(): LogIndex {
    return this.memory.lastIndex;
  }

  get lastTerm(): Term {
    return this.memory.lastTerm;
  }

  /** Index of the first entry held in memory. */
  get firstIndex(): LogIndex {
    return this.memory.baseIndex + 1;
  }

  get bytes(): number {
    return this.memory.bytes;
  }

  get snapshot(): SnapshotMetadata | null {
    return this.latestSnapshot;
  }

  get snapshotIndex(): LogIndex {
    return this.latestSnapshot?.lastIncludedIndex ?? 0;
  }

  /** The configuration in use: the latest in the log, committed or not. */
  get configuration(): Configuration {
    return this.history.latest;
  }

  get configurationIndex(): LogIndex {
    return this.history.latestIndex;
  }

  configurationAsOf(index: LogIndex): Configuration {
    return this.history.asOf(index);
  }

  /** The term at `index`; undefined where it was compacted or is above the end. */
  termAt(index: LogIndex): Term | undefined {
    return this.memory.termAt(index);
  }

  entry(index: LogIndex): Entry | undefined {
    return this.memory.entry(index);
  }

  matches(position: { readonly index: LogIndex; readonly term: Term }): boolean {
    return this.termAt(position.index) === position.term;
  }

  /** Whether a log that ends in `last` is at least as up to date as this one (Raft paper §5.4.1). */
  isUpToDate(last: { readonly index: LogIndex; readonly term: Term }): boolean {
    return last.term > this.lastTerm || (last.term === this.lastTerm && last.index >= this.lastIndex);
  }

  /**
   * The highest index at or below `position.index` whose term is not above `position.term`: below a conflict, the
   * highest index at which two logs can still match (Raft paper §5.3).
   */
  lastPossibleMatch(position: { readonly index: LogIndex; readonly term: Term }): LogIndex {
    let index = Math.min(position.index, this.lastIndex);
    while (index > this.memory.baseIndex && (this.termAt(index) ?? 0) > position.term) {
      index -= 1;
    }
    return index;
  }

  slice(from: LogIndex, limits: { readonly last: LogIndex; readonly bytesMax: number }): Entry[] {
    return this.memory.slice(from, limits);
  }

  append(entry: Entry): void {
    this.memory.append(entry);
    this.recordConfiguration(entry, this.history.latestIndex);
  }

  /** Removes the entries at `from` and above, with the configurations that they contain. */
  truncate(from: LogIndex): void {
    this.memory.truncate(from);
    this.writes.truncate(from);
    this.history.truncate(from);
  }

  /** Records that a snapshot taken by this node is durable. */
  recordSnapshot(metadata: SnapshotMetadata): void {
    assert(metadata.lastIncludedIndex >= this.snapshotIndex, 'snapshots do not go back');
    this.latestSnapshot = metadata;
  }

  /** Discards entries up to `index`, but none beyond the snapshot or the durable index. @returns Whether any were. */
  compact(index: LogIndex): boolean {
    const last = Math.min(index, this.snapshotIndex, this.writes.durableIndex);
    if (last <= this.memory.baseIndex) {
      return false;
    }
    this.memory.compact(last);
    this.history.compact(last);
    return true;
  }

  /**
   * Records that a received snapshot is durable and installed. If the log contains the snapshot's last entry, the
   * entries after it are retained; otherwise the whole log is discarded (Raft paper §7).
   */
  installSnapshot(metadata: SnapshotMetadata): void {
    const position = { index: metadata.lastIncludedIndex, term: metadata.lastIncludedTerm };
    this.latestSnapshot = metadata;
    if (this.matches(position)) {
      return;
    }
    this.memory = new MemoryLog(position);
    this.history = new ConfigurationHistory(position.index, metadata.configuration);
    this.writes.reset(position.index);
    this.resetTo = position;
  }

  /** Takes the pending reset and the entries that are not part of any write yet. */
  takeUnwritten(): { readonly reset: CoreReset; readonly entries: Entry[] } {
    const from = this.writes.handedIndex + 1;
    const entries = from > this.lastIndex ? [] : this.slice(from, { last: this.lastIndex, bytesMax: Infinity });
    const reset = this.resetTo;
    this.resetTo = null;
    return { reset, entries };
  }

  private recordConfiguration(entry: Entry, after: LogIndex): void {
    if (entry.kind === 'configuration' && entry.index > after) {
      this.history.append(entry.index, decodeConfiguration(entry.data));
    }
  }
}

type CoreReset = { readonly index: LogIndex; readonly term: Term } | null;

function reachesAnchor(stored: readonly Entry[], anchor: { readonly index: LogIndex; readonly term: Term }): boolean {
  const first = stored[0];
  assert(first === undefined || first.index <= anchor.index + 1, 'no entry is missing between snapshot and log');
  if (first === undefined || first.index === anchor.index + 1) {
    return true;
  }
  return stored[anchor.index - first.index]?.term === anchor.term;
}

/**
 * If the entries begin within the snapshot, the first one becomes the base, because the term before it is unknown.
 * Index 1 is the exception: the position before it has term 0.
 */
function baseOf(
  stored: readonly Entry[],
  anchor: { readonly index: LogIndex; readonly term: Term },
): { readonly index: LogIndex; readonly term: Term } {
  const first = stored[0];
  if (first === undefined || first.index > anchor.index) {
    return anchor;
  }
  return first.index === 1 ? { index: 0, term: 0 } : { index: at(stored, 0).index, term: first.term };
}
