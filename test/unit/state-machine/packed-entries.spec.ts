import { expect, test } from '@jest/globals';
import { Random } from '../../../src/shared/lib/random.js';
import { applyEntry } from '../../../src/state-machine/apply/pipeline.js';
import { decodeCommand, encodeCommand } from '../../../src/state-machine/commands/command-codec.js';
import type { Command, PutCommand } from '../../../src/state-machine/commands/commands.js';
import { idempotencyLimits } from '../../../src/state-machine/idempotency/idempotency-table.js';
import { snapshotPieces } from '../../../src/state-machine/snapshot/snapshot-writer.js';
import { State } from '../../../src/state-machine/state.js';

/** Gives each command to one state as it is decoded, and to another with its entries in an array. */
function twins(historyBytes: number) {
  const [packed, plain] = [new State({ limits: idempotencyLimits }), new State({ limits: idempotencyLimits })];
  let index = 0;
  const apply = (command: Command) => {
    index += 1;
    const actor = index % 5 === 0 ? undefined : { tokenId: 'id', tokenName: 'n'.repeat(index % 5) };
    const envelope = { command, idempotency: null, actor };
    const decoded = decodeCommand(encodeCommand(envelope));
    const result = applyEntry(packed, { index, timeMs: index, envelope: decoded }, {});
    expect(result).toEqual(applyEntry(plain, { index, timeMs: index, envelope }, {}));
    packed.keyspace.finish();
    plain.keyspace.finish();
    expect(packed.checksum()).toBe(plain.checksum());
    expect(packed.keyspace.prefixBytes('1')).toBe(plain.keyspace.prefixBytes('1'));
  };
  apply({ kind: 'level', level: 6, revisionBump: 2 ** 32 - 3 });
  apply({ kind: 'history', bytesMax: historyBytes, sinceRevision: 0, epochMs: 1 });
  /** @returns A check that both states were equal byte for byte at this call. */
  const freeze = () => {
    const [left, right] = [packed.freeze(), Buffer.concat([...snapshotPieces(plain.freeze())])];
    return () => {
      expect(Buffer.concat([...snapshotPieces(left)]).equals(right)).toBe(true);
      left.keyspace.release();
    };
  };
  return { packed, plain, apply, freeze };
}

const numbered = (count: number, prefix = '') => Array.from({ length: count }, (_, place) => `${prefix}${place}`);

function put(keys: readonly string[], textOf: (place: number) => string = () => ''): PutCommand {
  const entries = keys.map((key, place) => ({ key, value: Buffer.from(`"${textOf(place)}"`) }));
  return { kind: 'put', entries, condition: null };
}

function randomCommand(random: Random, keys: readonly string[]): Command {
  const below = (until: number) => random.between({ from: 0, until });
  if (random.chance(0.1)) {
    return { kind: 'deletePrefix', prefix: String(below(10)) };
  }
  if (random.chance(0.15)) {
    return { ...put(keys.filter((_, place) => place % 50 === 7)), lifetime: { ttlMs: 60_000 } };
  }
  const gaps = random.chance(0.5) ? 0 : 0.1;
  const some = keys.slice(below(300)).filter(() => !random.chance(gaps));
  const texts = [() => 'v', () => 'é'.repeat(below(9)), () => 'x'.repeat(random.chance(0.2) ? 190 + below(30) : 1)];
  return put([some, some, some.toSorted(), some.toReversed()][below(4)] ?? [], texts[below(3)]);
}

test.each([
  [0, ['']],
  [30_000, ['']],
  [100_000, ['', 'é', '😀', '\uffff', '\\']],
  [4_000_000, ['', '/key']],
])('wide puts leave the same state as writes key by key, with a history of %i bytes', (historyBytes, suffixes) => {
  const random = new Random(historyBytes + 1);
  const { packed, plain, apply, freeze } = twins(historyBytes);
  const keys = numbered(700).map((name, place) => `${name}${suffixes[place % suffixes.length]}`);
  for (let round = 0; round < 20; round += 1) {
    const check = round % 4 === 3 ? freeze() : null;
    apply(randomCommand(random, keys));
    check?.();
  }
  freeze()();
  const changesIn = ({ keyspace }: State) =>
    keys
      .slice(500, 505)
      .map((key) => keyspace.historyReader.changes(key, { before: null, limit: 20, bytesMax: Infinity }));
  expect(changesIn(packed)).toEqual(changesIn(plain));
});

test('a wide put does not take the unreclaimed records of a deleted prefix for existing keys', () => {
  const { packed, apply } = twins(0);
  const mixed = numbered(200).flatMap((name) => [`a/${name}`, `b/${name}`]);
  apply(put(mixed));
  apply(put(numbered(1000, 'b/large/'), () => 'x'.repeat(1000)));
  apply({ kind: 'deletePrefix', prefix: 'b/' });
  apply(put(mixed));
  expect(packed.keyspace.get('b/0')?.version).toBe(1);
});

test.each([
  [0, undefined],
  [-1, undefined],
  [0, { ttlMs: 5000 }],
  [-1, { ttlMs: 5000 }],
])('a put that creates keys stays in the history only if it fits exactly: %i, %j', (surplus, lifetime) => {
  const keys = numbered(300).map((name) => name.padStart(10, '0'));
  const { packed, apply } = twins(300 * 64 + surplus);
  apply({ kind: 'deletePrefix', prefix: 'a' });
  apply({ kind: 'deletePrefix', prefix: 'a' });
  // The fifth command has no token, so its changes are as short as can be.
  apply({ ...put(keys), lifetime });
  expect(packed.keyspace.history.bytes).toBe(surplus === 0 ? 300 * 64 : 0);
});
