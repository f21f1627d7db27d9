import { beforeEach, describe, expect, test } from '@jest/globals';
import { MalformedBytesError } from '../../../src/shared/lib/bytes.js';
import type { Command, KeyChange, KeyValueStore } from '../../../src/state-machine/index.js';
import * as make from '../../support/digests/builders.js';
import { json, padded, put } from '../../support/digests/builders.js';
import { Dice } from '../../support/digests/dice.js';
import { attach, batch, commitWith, detach, putBytes, schema } from '../../support/digests/level-6/builders.js';
import { RandomCommands } from '../../support/digests/random-commands.js';
import { Driver } from './driver.js';

const epochMs = 1_700_000_000_000;
const historyBytes = 20_000;
let driver: Driver;

const track = (key: string) => attach(schema({ key }, '{}'));
const sendTo = (target: Driver, command: Command, tokenName = 'ann') =>
  target.apply(command, {
    actor: { tokenId: 'root', tokenName },
    check: { digest: target.store.peek().schemas.table.digest, invalid: [] },
  });
const send = (...commands: Command[]) => commands.map((command) => sendTo(driver, command));
/** The deleted value is too large for the history, which therefore starts again. */
const flood = (bytes = historyBytes) => [put('flood', padded(bytes)), make.remove('flood')];
const contents = (key = 'k') =>
  changesOf(key).map(({ stored, reason }) => reason ?? Buffer.from(stored?.value ?? []).toString());
const versionBytes = () => driver.store.peek().keyspace.versionBytes;

/** Reads pages of two changes. */
function changesOf(key: string, store: KeyValueStore = driver.store, before: number | null = null): KeyChange[] {
  const { changes, next } = store.read().keyspace.historyReader.changes(key, { before, limit: 2, bytesMax: Infinity });
  return [...changes, ...(next === null ? [] : changesOf(key, store, next))];
}

function start(level: number, bytes = historyBytes): Driver {
  const started = new Driver(level);
  [make.setRoot(), make.history(bytes)].forEach((command) => started.apply(command));
  return started;
}

beforeEach(() => {
  driver = start(7);
});

describe('a change of a key with its own schema outlasts the history', () => {
  const wide = [...make.numbered('k', 2100), 'k'];
  const leased = { lease: 1 };

  test.each<[string, Command[], string[]]>([
    ['a put', [put('k', json(2))], ['2']],
    ['a batch', [batch(put('k', json(2)), make.remove('k'), put('k', json(3)))], ['3', 'deleted', '2']],
    ['a transaction', [make.transaction([{ op: 'put', key: 'k', value: json(2) }])], ['2']],
    ['a wide put', [put(wide, json(2)), put(wide.slice(0, -1))], ['2']],
    ['a deletion', [make.remove('k'), make.remove('k'), make.removePrefix('k')], ['deleted']],
    [
      'the deletion of a large prefix',
      [put(wide), make.removePrefix('k0'), put(wide), make.removePrefix('k')],
      ['deleted', '1', '1'],
    ],
    ['an expiry', [put('k', json(2), { ttlMs: 1000 }), make.expireLeases], ['expired', '2']],
    ['the expiry of a lease', [make.grant(1, 1500), put('k', json(2), leased), make.expireLeases], ['expired', '2']],
    ['a large revocation', [make.grant(1), put(wide, json(2), leased), make.revoke(1)], ['revoked', '2']],
  ])('%s', (_name, commands, expected) => {
    send(track('k'), put('k', json(0)));
    for (const command of [...commands, ...flood()]) {
      driver.timeMs += 1001;
      send(command);
    }
    expect(contents()).toEqual([...expected, '0']);
  });
});

test('a key under the schema of a prefix has only the history', () => {
  send(attach(schema({ prefix: 'k' })), put('k'), put('k', json(2)), ...flood());
  expect([contents(), versionBytes()]).toEqual([['2'], 0]);
});

test('versions begin with the current value and its author, and the history adds older changes', () => {
  send(put('k', json(1)), put('k', json(2)));
  driver.timeMs = 500;
  sendTo(driver, put('k', json(3)), 'bob');
  driver.timeMs = 900;
  send(track('k'), put('k', json(4)));
  expect(contents()).toEqual(['4', '3', '2', '1']);
  send(...flood());
  expect(changesOf('k')).toMatchObject([
    { revision: 4, tokenName: 'ann', timeMs: epochMs + 900 },
    { revision: 3, tokenName: 'bob', timeMs: epochMs + 500 },
  ]);
});

test('versions begin at level 7, also after a snapshot of level 6', () => {
  driver = start(6);
  send(track('k'), put('k', json(1)));
  driver.store = driver.reloaded();
  send(put('k', json(2)), ...flood());
  expect(versionBytes()).toBe(0);
  send(make.level(7), put('k', json(3)), ...flood());
  expect(contents()).toEqual(['3', '2']);
  expect(changesOf('k')[1]).toMatchObject({ tokenName: '', timeMs: null });
});

test('a clock that arrives later corrects only the versions of its revisions', () => {
  send(track('k'), put('k'), put('k'), ...flood(), make.history(historyBytes, 1));
  send(make.history(historyBytes, 4), put('k'), ...flood());
  expect(changesOf('k', driver.reloaded()).map(({ timeMs }) => timeMs)).toEqual([epochMs + 4, epochMs + 1, epochMs]);
});

test('replacing the schema keeps the versions, and deleting it discards them', () => {
  send(track('k'), put('k', json(1)), put('k', json(2)), attach(schema({ key: 'k' })), ...flood());
  expect(contents()).toEqual(['2', '1']);
  send(detach({ key: 'k' }));
  expect([contents(), versionBytes()]).toEqual([['2'], 0]);
  expect(driver.reloaded().checksum()).toBe(driver.store.checksum());
});

test.each<[string, Command, string]>([
  ['a restore', make.commit('r', 1, 1), '"restored"'],
  ['a restore with schemas', commitWith('r', { chunkCount: 1, keyCount: 1 }, [schema({ key: 'k' })]), '"restored"'],
  ['a recovery', make.level(4, 1000), '2'],
])('%s starts the versions again', (_name, command, first) => {
  send(track('k'), put('k', json(1)), put('k', json(2)), make.beginRestore('r'), make.chunk('r', 0, ['k']));
  send(command, put('k', json(3)), ...flood());
  expect(contents()).toEqual(['3', first]);
});

describe('the budget', () => {
  test('is half the history, and a busy key evicts only its own versions', () => {
    send(track('k'), track('busy'), put('k', json(1)), put('k', json(2)));
    send(...make.range(100).map((count) => put('busy', json(count))), ...flood());
    expect(contents()).toEqual(['2', '1']);
    expect(contents('busy')).toEqual(make.range(17).map((age) => String(99 - age)));
    expect(driver.store.size().historyBytes).toBe(2 * 517 + 17 * 521);
    send(put('busy', padded(historyBytes / 2)));
    expect([contents(), versionBytes()]).toEqual([['2', '1'], 2 * 517]);
  });

  test('follows the limit of the history, and evicts from the first of equal keys', () => {
    send(track('b'), track('a'), put(['b', 'a'], json(1)), put(['b', 'a'], json(2)), ...flood());
    send(make.history(2 * 3 * 517));
    expect([contents('a'), contents('b')]).toEqual([['2'], ['2', '1']]);
    send(make.history(0));
    expect(versionBytes()).toBe(0);
  });

  test('is at most 32 MiB, and outside the quota', () => {
    const mib = 1024 * 1024;
    send(make.history(1024 * mib), make.announce(10 * mib), track('k'));
    const results = send(...make.range(5).map(() => putBytes('k', new Uint8Array(8 * mib - 516))));
    expect([results.at(-1)?.kind, versionBytes()]).toEqual(['written', 32 * mib]);
  });

  test('takes the small values when the first versions do not all fit', () => {
    driver = start(6);
    send(track('a'), track('k'), put('a', padded(9400)), put('k'), make.level(7));
    expect(versionBytes()).toBe(517);
  });
});

test('a snapshot has the versions of its moment, and damage to any of their bytes is detected', () => {
  send(track('k'), putBytes('k'), make.remove('k'), ...flood());
  const expected = changesOf('k');
  const frozen = driver.store.snapshot();
  send(make.history(historyBytes, 1), put('k'), detach({ key: 'k' }));
  const bytes = Buffer.concat([...frozen]);
  const verify = (chunk: Uint8Array) => () => {
    const verification = driver.store.startVerification();
    verification.add(chunk);
    verification.verify();
  };
  expect(verify(bytes)).not.toThrow();
  for (let at = bytes.lastIndexOf('{}') + 2; at < bytes.length; at += 1) {
    expect(verify(bytes.map((byte, place) => (place === at ? byte ^ 1 : byte)))).toThrow(MalformedBytesError);
  }
  const reader = driver.store.startRestore();
  reader.add(bytes);
  reader.finish();
  bytes.fill(0);
  expect(changesOf('k')).toEqual(expected);
});

test.each([1, 2, 3, 4])('seed %d: the versions equal a history without a limit', (seed) => {
  const limit = 1_000_000;
  const [lasting, unlimited] = [start(7, limit), start(6, 1000 * limit)];
  const dice = new Dice(seed);
  const commands = new RandomCommands(dice, {
    get revision() {
      return lasting.store.revision();
    },
  });
  commands.level = 6;
  const sendToBoth = (command: Command) => {
    const author = dice.pick(['ann', 'bob']);
    lasting.timeMs = unlimited.timeMs += dice.below(300);
    sendTo(unlimited, command, author);
    commands.observe(command, sendTo(lasting, command, author));
  };
  const keys = [
    ...['a/', 'a/b/', '\u{1f418}/'].flatMap((folder) => ['1', 'é', '\ue000'].map((name) => folder + name)),
    ...make.range(7).map((lease) => make.holderKey('locks/x', lease)),
  ];
  keys.map(track).forEach(sendToBoth);
  for (const count of make.range(900)) {
    const command = commands.next();
    if (!['restore', 'level', 'history', 'rights', 'quota'].includes(command.kind)) {
      sendToBoth(command);
    }
    if (count % 300 === 299) {
      flood(limit).forEach(sendToBoth);
      lasting.store = lasting.reloaded();
    }
  }
  const allOf = ({ store }: Driver) => keys.flatMap((key) => changesOf(key, store));
  expect(lasting.store.peek().keyspace.history.bytes).toBe(0);
  expect(allOf(lasting).length).toBeGreaterThan(100);
  expect(allOf(lasting)).toEqual(allOf(unlimited));
});
