import { describe, expect, test } from '@jest/globals';
import { MalformedBytesError } from '../../../src/shared/lib/bytes.js';
import { bytesLevel, decodeCommand, encodeCommand } from '../../../src/state-machine/index.js';
import type { Command, Lifetime, TransactionCondition } from '../../../src/state-machine/index.js';
import * as make from '../../support/digests/builders.js';
import { Driver } from './driver.js';

const binary = Uint8Array.of(0xff, 0, 0x22, 0x5c);

const writes: Record<string, (key: string, value: Uint8Array, lifetime?: Lifetime) => Command> = {
  'a put': (key, value, lifetime) => ({
    kind: 'put',
    entries: [{ key, value }],
    condition: null,
    lifetime,
    isBytes: true,
  }),
  'a transaction': (key, value, lifetime) => make.transaction([{ op: 'put', key, value, lifetime, isBytes: true }]),
};

describe.each(Object.entries(writes))('bytes written by %s', (_, write) => {
  test.each([undefined, { ttlMs: 5000 }, { lease: 7 }])(
    'survive the codec and a snapshot with the lifetime %j',
    (lifetime) => {
      const node = new Driver(bytesLevel);
      node.apply(make.grant(7));
      for (const value of [binary, new Uint8Array(0)]) {
        const command = write('k', value, lifetime);
        expect(decodeCommand(encodeCommand({ idempotency: null, command })).command).toEqual(command);
        node.apply(command);
      }
      const reloaded = node.reloaded();
      const { keyspace } = reloaded.read();
      expect(keyspace.get('k')).toMatchObject({ value: new Uint8Array(0), isBytes: true, version: 2 });
      expect(keyspace.historyReader.at(1).get('k')).toMatchObject({ value: binary, isBytes: true });
      expect(keyspace.lifetimeOf('k')).toEqual(lifetime ?? null);
      expect(reloaded.checksum()).toBe(node.store.checksum());
    },
  );

  test('fill the quota exactly, and not by one byte more', () => {
    const node = new Driver(bytesLevel);
    node.apply(make.announce(1000));
    const fitting = 1000 - 3 - 200 - 160;
    expect(node.apply(write('k', new Uint8Array(fitting + 1))).kind).toBe('quotaExceeded');
    node.apply(write('k', new Uint8Array(fitting)));
    expect(node.store.read().quota.usedBytes({ storeBytes: 1000, idempotencyBytes: 0 })).toBe(1000);
  });

  test('differ from the same bytes as JSON, and give way to them', () => {
    const [bytes, json] = [new Driver(bytesLevel), new Driver(bytesLevel)];
    bytes.apply(write('k', make.json(1)));
    json.apply(make.put('k', make.json(1)));
    expect(bytes.store.checksum()).not.toBe(json.store.checksum());
    bytes.apply(make.put('k', make.json(1)));
    expect(bytes.store.read().keyspace.get('k')?.isBytes).toBeUndefined();
  });
});

test('a put of bytes with several entries is malformed', () => {
  const command = { ...make.put(['a', 'b']), isBytes: true };
  expect(() => decodeCommand(encodeCommand({ idempotency: null, command }))).toThrow(MalformedBytesError);
});

// More than eight conditions are compared in steps.
describe.each([1, 9])('with %i conditions', (count) => {
  test.each([
    ['bytes', '[1]', true, true],
    ['bytes', '[ 1]', true, false],
    ['bytes', '[1]', false, false],
    ['json', '[1]', true, false],
    ['json', '[ 1]', false, true],
  ])('%s [1] compared with %s (bytes: %s) is equal: %s', (key, text, isBytes, succeeded) => {
    const node = new Driver(bytesLevel);
    const value = make.json([1]);
    node.apply(
      make.transaction([
        { op: 'put', key: 'bytes', value, isBytes: true },
        { op: 'put', key: 'json', value },
      ]),
    );
    const condition: TransactionCondition = { key, field: 'value', is: '=', value: Buffer.from(text), isBytes };
    expect(
      node.apply(
        make.transaction(
          [],
          make.range(count).map(() => condition),
        ),
      ),
    ).toMatchObject({ succeeded });
  });
});
