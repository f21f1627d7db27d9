import { expect, test } from '@jest/globals';
import { membersOf } from '../../../src/http/routes/shared/key-body.js';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { sizesOf } from '../../../src/shared/lib/packed-entries.js';
import type { Entries } from '../../../src/shared/lib/packed-entries.js';
import { decodeCommand, encodeCommand } from '../../../src/state-machine/commands/command-codec.js';

const others = Array.from({ length: 1100 }, (_, place) => [`k${place}`, JSON.stringify('v'.repeat(place % 60))]);
const encode = (entries: Entries) =>
  encodeCommand({ idempotency: null, command: { kind: 'put', entries, condition: null } });

/** @param name - As it stands between the quotes. */
function widePut(name: string, text = '1') {
  const members = [...others, [name, text]];
  return {
    parse: () => membersOf(encodeText(`{${members.map(([key, value]) => `"${key}":${value}`).join()}}`), 100),
    entries: members.map(([key, value = '']) => ({ key: JSON.parse(`"${key}"`) as string, value: encodeText(value) })),
  };
}

test.each(['a', 'x'.repeat(1024), 'é', '\\u0061', 'a\\\\b', '\\"', '😀'])(
  'key %# of a wide put is encoded as in a narrow one',
  (name) => {
    const { parse, entries } = widePut(name);
    expect(Buffer.compare(encode(parse()), encode(entries))).toBe(0);
    const { command } = decodeCommand(encode(entries));
    expect(command.kind === 'put' && sizesOf(command.entries)).toEqual(sizesOf(entries));
  },
);

test.each([
  ['empty', ''],
  ['NUL', 'a\\u0000'],
  ['1024 bytes', 'x'.repeat(1025)],
  ['1024 bytes', 'é'.repeat(513)],
  ['twice', 'k7'],
  ['twice', '\\u006b7'],
])('a wide put is refused as a body and as a command: %s', (reason, name) => {
  const { parse, entries } = widePut(name);
  expect(parse).toThrow(reason);
  expect(() => decodeCommand(encode(entries))).toThrow(reason);
});

test('a wide body names the key whose value is too large', () => {
  expect(widePut('a', '1'.repeat(100)).parse).not.toThrow();
  expect(widePut('a', '1'.repeat(101)).parse).toThrow("Key 'a'");
});

test.each([
  ['z', 'z'],
  ['\\u007a', 'z'],
])('keys in ascending order are refused if they end with %s and %s', (...last) => {
  const names = [...Array.from({ length: 300 }, (_, place) => String(1000 + place)), ...last];
  expect(() => membersOf(encodeText(`{${names.map((name) => `"${name}":1`).join()}}`), 100)).toThrow('twice');
});
