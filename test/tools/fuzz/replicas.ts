import { deepStrictEqual, notStrictEqual, ok, strictEqual } from 'node:assert';
import { KeyValueStore } from '../../../src/state-machine/index.js';
import type { CommandResult } from '../../../src/state-machine/index.js';
import type { VersionedMap } from '../../../src/state-machine/keyspace/records/versioned-map.js';
import { recordsOf } from '../../support/state-machine/records-of.js';
import { wrongTotals } from '../../support/state-machine/recount.js';
import { withLittleStack } from './little-stack.js';

/** Repeats each command of a store on a replica with little stack and on one that loads snapshots. */
export class Replicas {
  /** The time of the log that the next command gets. */
  timeMs = 0;
  /** Every command so far. */
  readonly log: Uint8Array[] = [];
  private readonly cramped = new KeyValueStore();
  /** Kept, because the HTTP layer catches what `apply` throws. */
  private readonly failures: unknown[] = [];

  /** Both stores must be empty. Replaces `apply` of the first. */
  constructor(
    private readonly primary: KeyValueStore,
    private readonly reloaded: KeyValueStore,
  ) {
    const apply = primary.apply.bind(primary);
    primary.apply = ({ data }): CommandResult => {
      const entry = { index: this.log.push(data), timeMs: this.timeMs, data };
      try {
        const result = apply(entry);
        notStrictEqual(result.kind, 'malformed', 'an admitted command is malformed');
        deepStrictEqual(
          withLittleStack(() => this.cramped.apply(entry)),
          result,
        );
        deepStrictEqual(reloaded.apply(entry), result);
        strictEqual(this.cramped.checksum(), primary.checksum(), 'the checksum differs with little stack');
        strictEqual(reloaded.checksum(), primary.checksum(), 'the checksum differs after a snapshot');
        deepStrictEqual([primary, reloaded].flatMap(wrongTotals), []);
        return result;
      } catch (error) {
        this.failures.push(error);
        throw error;
      }
    };
  }

  /** @throws The first failure of a command. */
  verify(): void {
    if (this.failures.length > 0) {
      throw this.failures[0];
    }
  }

  /** Compares the snapshots, which also show the order that a checksum ignores, and has one replica load its own. */
  reload(): void {
    const expected = snapshotOf(this.primary);
    ok(expected.equals(withLittleStack(() => snapshotOf(this.cramped))), 'the state differs with little stack');
    const pieces = [...this.reloaded.snapshot()];
    ok(expected.equals(Buffer.concat(pieces)), 'the state differs after a snapshot');
    loadSnapshot(pieces, this.reloaded);
    if (this.primary.level < 5) {
      copyUnsavedState(this.primary, this.reloaded);
    }
  }
}

/**
 * Below level 5 commands depend on two things that no snapshot holds: the insertion order of a lease's keys, and the locks that the
 * last grant freed. Copying just these keeps every comparison exact.
 */
function copyUnsavedState(source: KeyValueStore, target: KeyValueStore): void {
  const from = recordsOf(source);
  const to = recordsOf(target);
  const leasesOf = ({ lifetimes }: VersionedMap): Set<number> =>
    new Set((Reflect.get(lifetimes, 'byLease') as Map<number, unknown>).keys());
  for (const lease of new Set([...leasesOf(from), ...leasesOf(to)])) {
    deepStrictEqual(to.lifetimes.withLease(lease), from.lifetimes.withLease(lease));
    // A key has another slot in each store.
    for (const form of from.lifetimes.inInsertionOrder(lease)) {
      const slot = to.slotOf(form);
      ok(slot !== undefined);
      to.lifetimes.delete(slot, { lease });
      to.lifetimes.add(slot, form, { lease });
    }
  }
  Reflect.set(to.holders, 'freed', [...(Reflect.get(from.holders, 'freed') as unknown[])]);
}

export function snapshotOf(store: KeyValueStore): Buffer {
  return Buffer.concat([...store.snapshot()]);
}

/** Replaces the state of `store`, with little stack. @throws MalformedBytesError. */
export function loadSnapshot(pieces: Iterable<Uint8Array>, store: KeyValueStore = new KeyValueStore()): KeyValueStore {
  return withLittleStack(() => {
    const reader = store.startRestore();
    for (const piece of pieces) {
      reader.add(piece);
    }
    reader.finish();
    return store;
  });
}
