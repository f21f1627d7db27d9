import type { Command, Schema } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { attach, batch, commitWith, detach, putBytes, schema } from './builders.js';

/** The table of schemas, and the checks that writes carry (ADR 32). */
export const schemaLogs: readonly LogDefinition[] = [
  ...atLevels([6], 'the scopes of schemas', scopes),
  ...atLevels([6], 'current, outdated and missing schema checks', checks, 16),
  ...atLevels([6], 'schema refusals among other refusals and retries', precedence),
  ...atLevels([6], 'schemas in a full store', fullStore),
  ...atLevels([6], 'a full table of schemas', fullTable, 13),
  ...atLevels([6], 'a restore of schemas', restore, 4),
];

const numbers = schema({ prefix: 'a/' });

/** A write without a check shows whether its key has a schema. */
function scopes(log: Log): void {
  const all = [
    { prefix: '\uffff' },
    { prefix: '\u{1f418}' },
    { key: 'a/' },
    { prefix: 'a/b/' },
    { prefix: 'a/' },
    { prefix: '' },
  ];
  const probes = ['a', 'a/', 'a/b/c', 'a/c', '\u{1f418}1'].map((key) => put(key));
  log.sendAll(all.map((scope) => attach(schema(scope))));
  log.whileFrozen(() => {
    log.sendAll([
      attach(numbers),
      attach({ ...numbers, isNested: true }),
      attach({ ...numbers, text: '{ "title": "é" }' }),
    ]);
  });
  for (const scope of all.toReversed()) {
    log.sendAll([...probes, detach(scope), detach(scope)]);
  }
}

function checks(log: Log): void {
  const write = { op: 'put', key: 'a/1', value: json(1) } as const;
  const commands: Command[] = [
    put('free'),
    put(['free', 'a/1']),
    putBytes('a/1'),
    make.remove('a/1'),
    make.acquire('a/lock', 1),
    make.transaction([write]),
    { kind: 'transaction', if: [], then: [], else: [{ op: 'txn', if: [], then: [write], else: [] }] },
    batch(put('a/1'), put('free'), putBytes('a/2')),
    { kind: 'batch', writes: [2, 3].map((position) => ({ position, command: put(`a/${position}`) })) },
  ];
  log.send(attach(numbers));
  const [valid, invalid] = [log.check(), log.check(0)];
  log.send(attach(schema({ key: 'other' })));
  for (const check of [undefined, valid, invalid, log.check(), log.check(0, 2)]) {
    log.sendAll(commands, { check });
  }

  // The digest depends on the schemas alone, so an outdated check can become current again.
  log.send(detach({ key: 'other' }));
  log.send(put('a/1'), { check: valid });
  log.send(detach(numbers.scope));
  [valid, invalid].forEach((check) => log.send(put('a/1'), { check }));
}

function precedence(log: Log): void {
  const ann = make.actor('ann');
  const fence = { lock: 'a/lock', fence: 99 };
  log.send(make.setRoot());
  log.send(make.createToken(ann, [{ access: 'write', prefix: 'a/' }]), { actor: root });
  [undefined, ann, root, root].forEach((actor) => log.send(attach(numbers), { actor, key: 'attach' }));
  const invalid = { actor: ann, check: log.check(0, 1, 2) };
  const leased = put('a/1', json(1), { lease: 9 });
  log.sendAll([put('b'), leased], invalid);
  log.send(leased, { ...invalid, fence });

  // A violation is remembered only as a result of a batch.
  for (const command of [put('a/1'), batch(put('b'), { ...leased, fence }, leased, put('a/2'))]) {
    for (const check of [undefined, invalid.check, log.check(), undefined]) {
      log.send(command, { actor: ann, key: command.kind, check });
    }
  }
  [ann, root, root].forEach((actor) => log.send(detach(numbers.scope), { actor, key: 'detach' }));
}

function fullStore(log: Log): void {
  const fitting = 1000 - 512 - 2;
  log.sendAll([make.announce(1000, 1000), attach(sized('é', fitting + 1)), attach(sized('é', fitting)), put('k')]);
  log.sendAll([make.announce(600, 1000), attach(sized('é', fitting - 1)), attach(sized('é', fitting))]);
  make.range(6).forEach((index) => log.send(detach({ key: 'none' }), { key: `overdraft${index}` }));
  log.sendAll([detach({ key: 'é' }), make.announce(1000), put('k')]);
}

/** Restores fill the table, first to its size and then to its count. */
function fullTable(log: Log): void {
  const large = make.numbered('k', 16).map((key) => sized(key, 65_530));
  const many = make.numbered('k', 1001).map((key) => sized(key, 2));
  log.sendAll([attach(sized('k', 65_537)), attach(sized('k', 65_536)), attach(sized('', 2))]);
  log.sendAll([...restoreOf(large), attach(sized('k00000', 65_531)), attach(sized('k00000', 65_530))]);
  log.sendAll([...restoreOf(many), ...restoreOf(many.slice(2)), ...many.slice(0, 3).map(attach)]);
}

/** Staged keys are not checked. A backup without a list of schemas keeps those of the store. */
function restore(log: Log): void {
  const restored = [schema({ prefix: 'b/' }), schema({ key: 'a' }), schema({ prefix: 'b/' }, 'true', true)];
  log.sendAll([
    attach(numbers),
    make.beginRestore('r'),
    make.chunk('r', 0, ['a/1']),
    make.commit('r', 1, 1),
    put('a/1'),
  ]);
  log.sendAll([make.beginRestore('r'), commitWith('r', { chunkCount: 1, keyCount: 1 }, restored), put('b/1')]);
  const check = log.check();
  log.whileFrozen(() => {
    log.sendAll(restoreOf(restored));
  });
  log.sendAll([put('a/1'), put('b/1')], { check });
  log.sendAll([...restoreOf([]), put('b/1'), make.announce(600), ...restoreOf(restored), put('k')]);
}

function sized(key: string, textBytes: number): Schema {
  return schema({ key }, '{}'.padEnd(textBytes));
}

function restoreOf(schemas: readonly Schema[]): Command[] {
  return [make.beginRestore('r'), commitWith('r', { chunkCount: 0, keyCount: 0 }, schemas)];
}
