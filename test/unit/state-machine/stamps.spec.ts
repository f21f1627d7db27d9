import { expect, test } from '@jest/globals';
import { at } from '../../../src/shared/lib/assert.js';
import { Random } from '../../../src/shared/lib/random.js';
import { stampLevel } from '../../../src/state-machine/commands/levels.js';
import { KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command, CommandResult, HistoryCommand, KeyChange } from '../../../src/state-machine/index.js';
import * as make from '../../support/digests/builders.js';
import { padded, put } from '../../support/digests/builders.js';
import { attach, batch, schema } from '../../support/digests/level-6/builders.js';
import { recordsOf } from '../../support/state-machine/records-of.js';
import { Driver } from './driver.js';

type Shown = Pick<KeyChange, 'revision' | 'tokenName' | 'timeMs'>;

const epochMs = 1_700_000_000_000;
const seeds = make.range(12);
/** More than one step writes. */
const wideKeys = make.numbered('w', 300);

function start(level = stampLevel, historyBytes = 0): Driver {
  const driver = new Driver(level);
  [make.setRoot(), make.history(historyBytes)].forEach((command) => driver.apply(command));
  return driver;
}

function send(driver: Driver, tokenName: string, command: Command): CommandResult {
  return driver.apply(command, {
    actor: tokenName === '' ? undefined : { tokenId: 'root', tokenName },
    check: { digest: driver.store.peek().schemas.table.digest, invalid: [] },
  });
}

/** Newest first. */
function changesOf(store: KeyValueStore, key: string, limit = Infinity): Shown[] {
  const { changes } = store.read().keyspace.historyReader.changes(key, { before: null, limit, bytesMax: Infinity });
  return changes.map(({ revision, tokenName, timeMs }) => ({ revision, tokenName, timeMs }));
}

function presentKeys(store: KeyValueStore): readonly { readonly key: string; readonly modRevision: number }[] {
  return store.read().keyspace.current.list({ prefix: '', after: null, limit: Infinity }).items;
}

function snapshotOf(store: KeyValueStore): Buffer {
  const snapshot = store.snapshot();
  const bytes = Buffer.concat([...snapshot]);
  snapshot.release();
  return bytes;
}

/** Remembers every write and every clock for good. */
class Model {
  private readonly clocks: HistoryCommand[] = [{ kind: 'history', bytesMax: 0, sinceRevision: 0, epochMs }];
  private readonly lockOwners = new Map<string, string>();
  private readonly writes = new Map<string, Shown>();

  /** Call it after the driver has applied the command. */
  record({ store, timeMs }: Driver, sender: string, command: Command): void {
    if (command.kind === 'history') {
      this.clocks.push(command);
    } else if (command.kind === 'lock' && command.step === 'acquire') {
      this.lockOwners.set(make.holderKey(command.name, command.lease), sender);
    }
    for (const { key, modRevision: revision } of presentKeys(store)) {
      if (this.writes.get(key)?.revision !== revision) {
        const by = { tokenName: this.lockOwners.get(key) ?? sender, timeMs };
        this.writes.set(key, { revision, ...(command.kind === 'restore' ? { tokenName: '', timeMs: null } : by) });
      }
    }
  }

  shown(key: string): Shown {
    const { revision = NaN, tokenName = '', timeMs = null } = this.writes.get(key) ?? {};
    const clock = this.clocks.findLast(({ sinceRevision }) => sinceRevision < revision);
    return { revision, tokenName, timeMs: timeMs === null ? null : timeMs + (clock?.epochMs ?? NaN) };
  }
}

/** @param lease - One that no earlier command has used. */
function randomCommands(random: Random, { store }: Driver, lease: number): Command[] {
  const below = (until: number): number => random.between({ from: 0, until });
  const [key, other, value] = [`k${below(30)}`, `o${below(5)}`, padded(2 + below(40))];
  const sinceRevision = Math.max(0, store.revision() - below(4));
  const bytesMax = at([0, 600, 5000], below(3));
  const frequent: Command[][] = [
    [put(key, value)],
    [put(key, value, { ttlMs: 1000 + below(20_000) })],
    [put([key, other], value)],
    [batch(put(key, value), make.remove(other), put(other))],
    [make.transaction([{ op: 'put', key, value }])],
    [make.remove(key)],
    [make.acquire(`lock${below(2)}`, lease, { ttlMs: 1000 + below(5000) })],
    [make.expireLeases],
    [{ kind: 'erase', key }],
    [{ kind: 'history', bytesMax, sinceRevision, epochMs: epochMs + below(1_000_000) }],
  ];
  const rare: Command[][] = [
    [put(wideKeys)],
    [make.removePrefix(at(['k1', 'w', 'w001', ''], below(4)))],
    [make.removePrefix('w')],
    [attach(schema({ key }, '{}'))],
    [make.level(stampLevel, 1000)],
    [make.beginRestore('r'), make.chunk('r', 0, [key, other]), make.commit('r', 1, 2)],
  ];
  const choices = random.chance(0.12) ? rare : frequent;
  return at(choices, below(choices.length));
}

function reloadAndCompare({ steady, reloading }: Record<'steady' | 'reloading', Driver>, model: Model): void {
  expect(snapshotOf(reloading.store).equals(snapshotOf(steady.store))).toBe(true);
  reloading.store = reloading.reloaded();
  const keys = presentKeys(steady.store).map(({ key }) => key);
  for (const { store } of [steady, reloading]) {
    expect(keys.flatMap((key) => changesOf(store, key, 1))).toEqual(keys.map((key) => model.shown(key)));
  }
}

test.each(seeds)('every key shows the author and time of its present value on all nodes (seed %d)', (seed) => {
  const random = new Random(seed);
  const [steady, reloading, model] = [start(), start(), new Model()];
  // The time passes 2^32 on the way.
  steady.timeMs = 2 ** 32 - 50_000;
  for (let step = 1; step <= 250; step += 1) {
    const sender = random.chance(0.5) ? `sso:${step}` : at(['ann', 'bob', 'x'.repeat(128), ''], step % 4);
    reloading.timeMs = steady.timeMs += random.between({ from: 0, until: 1000 });
    for (const command of randomCommands(random, steady, step)) {
      expect(send(reloading, sender, command)).toEqual(send(steady, sender, command));
      model.record(steady, sender, command);
    }
    expect(reloading.store.checksum()).toBe(steady.store.checksum());
    if (random.chance(0.1)) {
      reloadAndCompare({ steady, reloading }, model);
    }
  }
  send(steady, 'ann', make.removePrefix(''));
  while (steady.store.reclaim()) {
    // The deleted records hold their authors until they are freed.
  }
  const authors = recordsOf(steady.store).stamps.freeze();
  expect(authors.filter((author) => author !== undefined).length).toBe(steady.store.peek().keyspace.keyCount);
});

test('a key from below the level has no author or time, until it is written again', () => {
  const driver = start(stampLevel - 1);
  send(driver, 'ann', put(['old', 'new']));
  driver.apply(make.level(stampLevel));
  send(driver, 'bob', put('new'));
  expect(['old', 'new'].flatMap((key) => changesOf(driver.reloaded(), key))).toEqual([
    { revision: 1, tokenName: '', timeMs: null },
    { revision: 2, tokenName: 'bob', timeMs: epochMs },
  ]);
});

test('a replaced value does not show the author of the present one', () => {
  const driver = start();
  send(driver, 'ann', put('k'));
  driver.apply(make.history(5000));
  send(driver, 'bob', put('k'));
  expect(changesOf(driver.store, 'k')).toEqual([
    { revision: 2, tokenName: 'bob', timeMs: epochMs },
    { revision: 1, tokenName: '', timeMs: null },
  ]);
});

test('a key loses its time, but not its author, with the 10,000th later clock', () => {
  const driver = start();
  send(driver, 'ann', put('k'));
  for (let sinceRevision = 1; sinceRevision < 10_000; sinceRevision += 1) {
    driver.apply(make.history(0, sinceRevision));
  }
  expect(changesOf(driver.reloaded(), 'k')).toEqual([{ revision: 1, tokenName: 'ann', timeMs: epochMs }]);
  driver.apply(make.history(0, 10_000));
  expect(changesOf(driver.store, 'k')).toEqual([{ revision: 1, tokenName: 'ann', timeMs: null }]);
});

test('the checksum covers which key has which author and time', () => {
  const checksumOf = (first: string, second: string, firstMs: number): string => {
    const driver = start();
    driver.timeMs = firstMs;
    send(driver, first, put('a'));
    driver.timeMs = 9;
    send(driver, second, put('b'));
    return driver.store.checksum();
  };
  const sums = [checksumOf('ann', 'bob', 9), checksumOf('bob', 'ann', 9), checksumOf('ann', 'bob', 8)];
  expect(new Set(sums).size).toBe(sums.length);
});

test('a snapshot keeps the authors of its moment, and passes a verification', () => {
  const driver = start();
  send(driver, 'ann', put('k'));
  const [expected, snapshot] = [snapshotOf(driver.store), driver.store.snapshot()];
  ['bob', 'eve'].forEach((name) => send(driver, name, put('k')));
  expect(Buffer.concat([...snapshot])).toEqual(expected);
  const verification = new KeyValueStore().startVerification();
  verification.add(expected);
  verification.verify();
});
