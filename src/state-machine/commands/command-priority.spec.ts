import { expect, test } from '@jest/globals';
import { encodeText } from '../../lib/bytes.js';
import { decodeCommand, encodeCommand } from './command-codec.js';
import { bulkCostOf, freesSpace, isUrgent, remedyOf } from './command-priority.js';
import type { Command, CommandEnvelope } from './commands.js';

const encode = (command: Command, more: Partial<CommandEnvelope> = {}) =>
  encodeCommand({ idempotency: null, command, ...more });

const entriesOf = (count: number) =>
  Array.from({ length: count }, (_, place) => ({ key: `ké${place}`, value: encodeText(String(place)) }));

test('only the revocation of a token passes every full state', () => {
  const verdicts = (command: Command) => [remedyOf, isUrgent, freesSpace].map((ask) => ask(encode(command)));
  expect(verdicts({ kind: 'rights', step: 'remove', id: 'abc' })).toEqual(['revocation', true, true]);
  expect(verdicts({ kind: 'rights', step: 'require', required: true })).toEqual([null, false, false]);
  expect(verdicts({ kind: 'deletePrefix', prefix: 'a' })).toEqual(['purge', false, true]);
  expect(verdicts({ kind: 'delete', key: 'a', condition: null })).toEqual([null, false, true]);
  expect(verdicts({ kind: 'lease', step: 'revoke', id: 1 })).toEqual([null, true, true]);
});

test('a large put costs its bytes and its keys, whatever precedes them', () => {
  const put = { kind: 'put', entries: entriesOf(1000), condition: null } as const;
  const fenced = { fence: { lock: 'a', fence: 1 }, actor: { tokenId: 'id', tokenName: 'app' } };
  for (const bytes of [encode(put), encode({ ...put, lifetime: { ttlMs: 5000 } }, fenced)]) {
    expect(bulkCostOf(bytes)).toBe(bytes.length + 400_000);
  }
  expect(bulkCostOf(encode({ ...put, entries: entriesOf(100) }))).toBe(0);
  expect(bulkCostOf(new Uint8Array(5000))).toBe(0);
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
