import { expect, test } from '@jest/globals';
import { encodeText } from '../../shared/lib/bytes.js';
import { KeyValueStore } from '../key-value-store.js';
import { decodeCommand, encodeCommand } from './command-codec.js';
import { bulkCostOf, freesSpace, isUrgent, remedyOf } from './command-priority.js';
import type { Command, CommandEnvelope } from './commands.js';

const encode = (command: Command, more: Partial<CommandEnvelope> = {}) =>
  encodeCommand({ idempotency: null, command, ...more });

const costOf = (bytes: Uint8Array) => bulkCostOf(bytes, (prefix) => (prefix === 'few/' ? 3 : 50_000));

const entriesOf = (count: number) =>
  Array.from({ length: count }, (_, place) => ({ key: `ké${place}`, value: encodeText(String(place)) }));

test('only the revocation of a token, and the level that it may need first, pass every full state', () => {
  const verdicts = (command: Command) => [remedyOf, isUrgent, freesSpace].map((ask) => ask(encode(command)));
  expect(verdicts({ kind: 'rights', step: 'remove', id: 'abc' })).toEqual(['revocation', true, true]);
  expect(verdicts({ kind: 'rights', step: 'unbind', id: 'abc' })).toEqual(['revocation', true, true]);
  expect(verdicts({ kind: 'rights', step: 'root', digest: 'a'.repeat(64), replaces: true })).toEqual([
    'revocation',
    true,
    true,
  ]);
  expect(verdicts({ kind: 'level', level: 9, revisionBump: 0 })).toEqual(['revocation', true, true]);
  expect(verdicts({ kind: 'rights', step: 'require', required: true })).toEqual([null, false, false]);
  expect(verdicts({ kind: 'deletePrefix', prefix: 'a' })).toEqual(['purge', false, true]);
  expect(verdicts({ kind: 'delete', key: 'a', condition: null })).toEqual([null, false, true]);
  expect(verdicts({ kind: 'lease', step: 'revoke', id: 1 })).toEqual([null, true, true]);
});

test('a large put costs its bytes and its keys, whatever precedes them', () => {
  const put = { kind: 'put', entries: entriesOf(1000), condition: null } as const;
  const fenced = { fence: { lock: 'a', fence: 1 }, actor: { tokenId: 'id', tokenName: 'app' } };
  for (const bytes of [encode(put), encode({ ...put, lifetime: { ttlMs: 5000 } }, fenced)]) {
    expect(costOf(bytes)).toBe(bytes.length + 400_000);
  }
  expect(costOf(encode({ ...put, entries: entriesOf(100) }))).toBe(0);
  expect(costOf(new Uint8Array(5000))).toBe(0);
});

test('a transaction costs the keys that it lists, if they are many', () => {
  const listing = (prefix: string, ...limits: number[]) => {
    const then = limits.map((limit) => ({ op: 'list', prefix, after: null, limit, keysOnly: false }) as const);
    const bytes = encode({ kind: 'transaction', if: [], then, else: [] });
    return Math.max(0, costOf(bytes) - bytes.length) / 1200;
  };
  expect([listing('many/', 1000), listing('few/', 10_000)]).toEqual([0, 0]);
  expect([listing('many/', 8000), listing('many/', 600, 600)]).toEqual([8000, 1200]);
  expect(listing('many/', 10_000, 10_000, 10_000)).toBe(16_000);
});

test('a large transaction costs the keys of its conditions and operations', () => {
  const conditions = entriesOf(500).map(({ key }) => ({ key, field: 'version', is: '=', number: 1 }) as const);
  const bytes = encode({ kind: 'transaction', if: conditions, then: [{ op: 'delete', key: 'a' }], else: [] });
  expect(costOf(bytes)).toBe(bytes.length + 501 * 400);
  const inner = { op: 'txn', if: conditions, then: [], else: [] } as const;
  const nested = encode({ kind: 'transaction', if: [], then: [inner], else: [] });
  expect(costOf(nested)).toBe(nested.length + 501 * 400);
});

test('a transaction costs only the keys after its page start, in one branch', () => {
  const store = new KeyValueStore();
  store.apply({ index: 1, timeMs: 0, data: encode({ kind: 'put', entries: entriesOf(1100), condition: null }) });
  const isBulk = (after: string | null, limit: number) => {
    const then = [{ op: 'list', prefix: 'k', after, limit, keysOnly: false }] as const;
    return store.bulkCostOf(encode({ kind: 'transaction', if: [], then, else: then })) > 0;
  };
  expect([isBulk(null, 9000), isBulk('ké9', 9000), isBulk('z', 9000), isBulk(null, 1000)]).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

test('a wide put is decoded to the same entries without keeping an object for each', () => {
  const entries = entriesOf(1000);
  const bytes = encode({ kind: 'put', entries, condition: null });
  const { command } = decodeCommand(bytes);
  const decoded = command.kind === 'put' ? command.entries : [];
  expect([...decoded]).toEqual(entries);
  expect(decoded.slice(998, 1256)).toEqual(entries.slice(998));
  expect(decoded.at(0)).not.toBe(decoded.at(0));
  expect(() => decodeCommand(Uint8Array.of(...bytes, 0))).toThrow('follow the end');
  expect(() => decodeCommand(encode({ kind: 'put', entries: [...entries, ...entriesOf(1)], condition: null }))).toThrow(
    'twice',
  );
});

test.each([0, 47, 100])('a wide put with a value that is not UTF-8 after %i bytes is malformed', (length) => {
  const wide = (last: number[]) => {
    const entry = { key: 'last', value: Uint8Array.from([...encodeText('1'.repeat(length)), ...last]) };
    return () => decodeCommand(encode({ kind: 'put', entries: [...entriesOf(1000), entry], condition: null }));
  };
  expect(wide([0xc3, 0xa9])).not.toThrow();
  expect(wide([0xc3])).toThrow('not UTF-8');
});
