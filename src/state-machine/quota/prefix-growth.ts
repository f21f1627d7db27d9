import { textBytes } from '../../shared/lib/bytes.js';
import type { NestedPrefixes } from '../../shared/lib/nested-prefixes.js';
import type { Entries } from '../../shared/lib/packed-entries.js';
import type { PrefixLimit, Usage } from '../commands/limits.js';
import type { PutCommand } from '../commands/commands.js';
import type { Result } from '../commands/result-handlers.js';
import { keyCost, writesExtra } from '../keyspace/index.js';
import type { Keyspace } from '../keyspace/index.js';
import { withHeadroom } from './quota.js';

export interface LimitTable {
  /** Ordered by prefix. */
  readonly all: readonly PrefixLimit[];
  readonly nested: NestedPrefixes<PrefixLimit>;
}

/**
 * Sums up by how much the writes of one command would change each prefix that has a limit. They must not overlap.
 *
 * A prefix with room for the whole command is left out, so that replaced keys are looked up only near a limit.
 */
export class PrefixGrowth {
  private changes: Map<PrefixLimit, Usage> | null = null;

  /** @param most - The command adds no more than this. */
  constructor(
    private readonly table: LimitTable,
    private readonly keyspace: Keyspace,
    private readonly most: Usage,
  ) {}

  /** False if the writes need not be reported, because they fit under every limit. */
  mayExceedAny(): boolean {
    return this.table.all.some((limit) => this.refusalOf(limit, this.most) !== null);
  }

  /** @param entries - All or some of those of the put. */
  put(put: PutCommand, entries: Entries): this {
    const hasExtra = writesExtra(put);
    for (const { key, value } of entries) {
      this.setKey(key, keyCost(textBytes(key), value.length, hasExtra));
    }
    return this;
  }

  /** @param cost - What the key counts afterwards; 0 if it is deleted. */
  setKey(key: string, cost: number): this {
    let former: number | undefined;
    for (let link = this.table.nested.narrowest(key); link !== undefined; link = link.outer) {
      if (this.refusalOf(link.item, this.most) !== null) {
        former ??= this.keyspace.costOf(key);
        this.add(link.item, { keys: Math.sign(cost) - Math.sign(former), bytes: cost - former });
      }
    }
    return this;
  }

  /** No other write lies inside the prefix, so only the limits around it can be exceeded. */
  deletePrefix(prefix: string): void {
    const { keyspace } = this;
    let change: Usage | undefined;
    for (let link = this.table.nested.narrowest(prefix); link !== undefined; link = link.outer) {
      if (this.refusalOf(link.item, this.most) !== null) {
        change ??= { keys: -keyspace.current.count(prefix), bytes: -keyspace.prefixBytes(prefix) };
        this.add(link.item, change);
      }
    }
  }

  /** Returns why the writes are refused, or null. A prefix above its limit may still shrink or keep its size. */
  refusal({ isLock = false } = {}): Result<'prefixFull'> | null {
    for (const [limit, change] of this.changes ?? []) {
      const refusal = this.refusalOf(limit, change, isLock);
      if (refusal !== null) {
        return refusal;
      }
    }
    return null;
  }

  private add(limit: PrefixLimit, { keys, bytes }: Usage): void {
    this.changes ??= new Map();
    const sum = this.changes.get(limit) ?? { keys: 0, bytes: 0 };
    this.changes.set(limit, { keys: sum.keys + keys, bytes: sum.bytes + bytes });
  }

  private refusalOf(
    { prefix, maxBytes, maxKeys }: PrefixLimit,
    change: Usage,
    isLock = false,
  ): Result<'prefixFull'> | null {
    const { keys, bytes } = this.keyspace.runningTotal(prefix);
    if (
      maxBytes !== null &&
      change.bytes > 0 &&
      bytes + change.bytes > (isLock ? withHeadroom(maxBytes, 'bytes') : maxBytes)
    ) {
      return { kind: 'prefixFull', prefix, of: 'bytes', max: maxBytes };
    }
    if (
      maxKeys !== null &&
      change.keys > 0 &&
      keys + change.keys > (isLock ? withHeadroom(maxKeys, 'keys') : maxKeys)
    ) {
      return { kind: 'prefixFull', prefix, of: 'keys', max: maxKeys };
    }
    return null;
  }
}
