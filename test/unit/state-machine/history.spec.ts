import { describe, expect, test } from '@jest/globals';
import { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand, historyLevel, keyEraseLevel, KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command, CommandEnvelope, KeyScope } from '../../../src/state-machine/index.js';
import { kept } from '../../support/kept.js';
import { randomCommand, randomKey, randomPrefix } from '../../support/state-machine/commands.js';
import { Model } from '../../support/state-machine/model.js';
import { randomTransaction } from './transactions.js';

const limits = { entriesMax: 30, bytesMax: 1_000_000 };
const seeds = Array.from({ length: 12 }, (_, index) => index + 1);
const commandsPerSeed = 500;
const all = { before: null, limit: Infinity, bytesMax: Infinity };

/** A store and a plain model of it, which get the same commands. */
class Pair {
  store = new KeyValueStore(limits);
  readonly model = new Model(limits);
  index = 0;
  timeMs = 0;

  constructor(level: number, historyBytes: number) {
    this.apply({ kind: 'level', level, revisionBump: 0 });
    this.apply({ kind: 'history', bytesMax: historyBytes, sinceRevision: 0, epochMs: 1_000_000 });
  }

  apply(command: Command, idempotency: CommandEnvelope['idempotency'] = null): void {
    this.index += 1;
    this.timeMs += 5;
    const envelope = { idempotency, command };
    const result = this.store.apply({ index: this.index, timeMs: this.timeMs, data: encodeCommand(envelope) });
    expect(result).toEqual(this.model.apply(envelope, this.timeMs));
  }

  erase(key: string): void {
    this.index += 1;
    const isKnown = this.model.erase(key, this.store.read().keyspace.oldestRevision);
    const data = encodeCommand({ idempotency: null, command: { kind: 'erase', key } });
    const result = this.store.apply({ index: this.index, timeMs: this.timeMs, data });
    expect(result).toEqual({ kind: 'erased', revision: oldestOf(this, (each) => each === key), isKnown });
  }

  /** Goes on with what a snapshot of the store holds. */
  reload(): void {
    const copy = new KeyValueStore(limits);
    const reader = copy.startRestore();
    for (const piece of this.store.snapshot()) {
      reader.add(piece);
    }
    reader.finish();
    expect(copy.checksum()).toBe(this.store.checksum());
    expect(copy.size()).toEqual(this.store.size());
    this.store = copy;
  }
}

describe.each([
  ['random commands and transactions', historyLevel],
  ['random commands, transactions and erases', keyEraseLevel],
])('%s', (_what, level) => {
  test.each(seeds)('leave a past that a plain model remembers (seed %d)', (seed) => {
    const random = new Random(seed);
    const mix = { keys: random.between({ from: 5, until: 100 }), idempotencyKeys: 60 };
    const pair = new Pair(level, random.chance(0.5) ? random.between({ from: 500, until: 30_000 }) : 1_000_000);
    for (let step = 0; step < commandsPerSeed; step += 1) {
      const { idempotency, command } = randomCommand(random, mix);
      const isTransaction = random.chance(0.3);
      pair.apply(isTransaction ? { kind: 'transaction', ...randomTransaction(random, mix) } : command, idempotency);
      if (level === keyEraseLevel && random.chance(0.05)) {
        pair.erase(randomKey(random, mix));
      }
      if (random.chance(0.1)) {
        expectEqualPast(random, pair);
      }
      if (random.chance(0.02)) {
        pair.reload();
      }
    }
    expect(pair.store.revision()).toBeGreaterThan(100);
  });
});

/** Compares reads at some revision that is still known. Those that cover an erased key must be refused up to its horizon. */
function expectEqualPast(random: Random, { store, model }: Pair): void {
  const known = [...model.past.keys()].filter((revision) => revision >= store.read().keyspace.oldestRevision);
  const wanted = known[random.between({ from: 0, until: known.length })] ?? NaN;
  const readable = (scope: KeyScope, covers: (key: string) => boolean): number => {
    const oldest = oldestOf({ store, model }, covers);
    expect(store.read().keyspace.horizonAfter(wanted, scope)?.oldest).toBe(wanted < oldest ? oldest : undefined);
    return Math.max(wanted, oldest);
  };
  const key = randomKey(random, { keys: 100, idempotencyKeys: 0 });
  const keyRevision = readable({ key }, (each) => each === key);
  expect(kept(store.read().keyspace.historyReader.at(keyRevision).get(key))).toEqual(
    model.past.get(keyRevision)?.get(key),
  );
  const prefix = randomPrefix(random);
  const revision = readable({ prefix }, (each) => each.startsWith(prefix));
  const items = model.sorted(prefix, model.past.get(revision) ?? new Map<string, never>());
  const { items: found } = store
    .read()
    .keyspace.historyReader.at(revision)
    .list({ prefix, after: null, limit: Infinity });
  expect(found.map((item) => kept(item))).toEqual(items);
  const [after, limit] = [items[random.between({ from: 0, until: items.length + 1 })]?.key ?? null, 3];
  const rest = items.slice(after === null ? 0 : items.findIndex((item) => item.key === after) + 1);
  const page = store.read().keyspace.historyReader.at(revision).list({ prefix, after, limit });
  expect(page.items.map((item) => item.key)).toEqual(rest.slice(0, limit).map((item) => item.key));
  expect(page.next).toBe(rest.length > limit ? rest[limit - 1]?.key : null);
  expect(store.read().keyspace.historyReader.at(revision).count(prefix)).toBe(items.length);
  expectEqualChanges(random, { store, model }, key);
}

function oldestOf({ store, model }: Pick<Pair, 'store' | 'model'>, covers: (key: string) => boolean): number {
  return Math.max(store.read().keyspace.oldestRevision, model.oldestOf(covers));
}

/** Compares the changes of a key with those that the model went through. */
function expectEqualChanges(random: Random, { store, model }: Pick<Pair, 'store' | 'model'>, key: string): void {
  const found = store.read().keyspace.historyReader.changes(key, all).changes;
  const words = found.map(({ revision, stored }) => [revision, kept(stored ?? undefined)?.value]);
  const changes = changesOf(model, key, store.read().keyspace.oldestRevision).reverse();
  expect(words).toEqual(changes.filter(([revision]) => revision >= model.oldestOf((each) => each === key)));
  const place = random.between({ from: 0, until: found.length + 1 });
  const before = found[place]?.revision ?? null;
  const page = store.read().keyspace.historyReader.changes(key, { ...all, before, limit: 2 });
  const rest = revisionsOf(before === null ? found : found.slice(place + 1));
  expect(revisionsOf(page.changes)).toEqual(rest.slice(0, 2));
  expect(page.next).toBe(rest.length > 2 ? rest[1] : null);
}

/** Revision and value of each change, oldest first; no value: a deletion. */
function changesOf({ past }: Model, key: string, oldest: number): [revision: number, value: string | undefined][] {
  const changes: [number, string | undefined][] = [];
  let last: unknown;
  for (const [revision, keys] of [...past].filter(([each]) => each >= oldest)) {
    const now = keys.get(key);
    if (now !== last) {
      changes.push([now?.modRevision ?? revision, now?.value]);
    }
    last = now;
  }
  return changes;
}

function revisionsOf(changes: readonly { readonly revision: number }[]): number[] {
  return changes.map(({ revision }) => revision);
}
