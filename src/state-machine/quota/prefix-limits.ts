import type { ByteReader } from '../../shared/lib/bytes.js';
import { NestedPrefixes } from '../../shared/lib/nested-prefixes.js';
import { limitsMax } from '../commands/limits.js';
import type { LimitCommand, PrefixLimit, Usage } from '../commands/limits.js';
import { readLimits, writeLimits } from '../commands/limit-codec.js';
import type { ResultOf } from '../commands/result-handlers.js';
import type { Keyspace } from '../keyspace/index.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import { compareUnits } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { PrefixGrowth } from './prefix-growth.js';
import type { LimitTable } from './prefix-growth.js';

/** Distinguishes the hash of a limit from those of the other parts of the state. */
const hashDomain = 20;

/**
 * Bounds the keys with a prefix (ADR 44). The keyspace keeps their running totals. Those follow from the keys, so they are neither
 * stored nor hashed. Limits do not count towards the quota, so that one can be set in a full store.
 */
export class PrefixLimits {
  private table = tableOf([]);

  constructor(private readonly keyspace: Keyspace) {}

  /** Ordered by prefix. */
  get all(): readonly PrefixLimit[] {
    return this.table.all;
  }

  get checksum(): Hash64 {
    return this.table.checksum;
  }

  /** Begins the check of a command that adds at most so much. Null if no prefix has a limit. */
  growth(most: Usage): PrefixGrowth | null {
    return this.table.all.length === 0 ? null : new PrefixGrowth(this.table, this.keyspace, most);
  }

  /** Changes of limits have no revision of their own. */
  apply(command: LimitCommand): ResultOf<LimitCommand> {
    const { all, keyspace } = this;
    const { prefix } = command.step === 'set' ? command.limit : command;
    const others = all.filter((limit) => limit.prefix !== prefix);
    if (command.step === 'remove') {
      this.replaceAll(others);
      return { kind: 'deleted', revision: keyspace.revision, deleted: all.length - others.length };
    }
    if (others.length >= limitsMax) {
      return { kind: 'limitTableFull' };
    }
    this.replaceAll([...others, command.limit]);
    return { kind: 'written', revision: keyspace.revision };
  }

  /** Sets the limits of a backup after its keys have become active. Those of other prefixes stay, as far as there is room. */
  restore(limits: readonly PrefixLimit[]): void {
    const restored = new Set(limits.map(({ prefix }) => prefix));
    this.replaceAll([...limits, ...this.all.filter(({ prefix }) => !restored.has(prefix))].slice(0, limitsMax));
  }

  /** One record with all limits in the format of limit-codec.ts, unless there are none. */
  freeze(): SnapshotRecords<readonly PrefixLimit[]> {
    return { items: this.all.length === 0 ? [] : [this.all], write: writeLimits };
  }

  /** The limits precede the keys in a snapshot, so their totals grow while those are loaded. @throws MalformedBytesError. */
  load(page: ByteReader): void {
    this.replaceAll(readLimits(page));
    this.keyspace.finish();
  }

  /** The prefixes that have no running total yet are counted in deferred steps. */
  private replaceAll(limits: readonly PrefixLimit[]): void {
    this.table = tableOf(limits);
    this.keyspace.trackPrefixes(this.all.map(({ prefix }) => prefix));
  }
}

/** @param limits - Of two with the same prefix, the later one counts. */
function tableOf(limits: readonly PrefixLimit[]): LimitTable & { readonly checksum: Hash64 } {
  const byPrefix = new Map(limits.map((limit) => [limit.prefix, limit]));
  const all = [...byPrefix.values()].sort((left, right) => compareUnits(left.prefix, right.prefix));
  const sum = new Checksum();
  for (const { prefix, maxBytes, maxKeys, managed } of all) {
    const hasher = new EntryHasher(hashDomain).text(prefix).number(Number(managed));
    sum.add(
      hasher
        .number(maxBytes ?? 0)
        .number(maxKeys ?? 0)
        .finish(),
    );
  }
  return { all, nested: new NestedPrefixes(all), checksum: sum.value() };
}
