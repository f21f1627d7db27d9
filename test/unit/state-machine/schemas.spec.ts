import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { schemaBytesMax, schemaConditionLevel, schemaLevel } from '../../../src/state-machine/index.js';
import type { Command, PutCommand, SchemaCommand } from '../../../src/state-machine/index.js';
import { SchemaTable } from '../../../src/state-machine/schemas/schema-table.js';
import { Driver } from './driver.js';

const value = encodeText('1');
const put = (key: string): PutCommand => ({ kind: 'put', entries: [{ key, value }], condition: null });
const attach = (prefix: string, text = 'true'): SchemaCommand => ({
  kind: 'schema',
  step: 'attach',
  schema: { scope: { prefix }, isNested: false, text },
});
const detach = (prefix: string): SchemaCommand => ({ kind: 'schema', step: 'detach', scope: { prefix } });
const checkOf = (node: Driver, invalid: number[] = []) => ({
  check: { digest: node.store.peek().schemas.table.digest, invalid },
});

test('a key is covered by its own schema and by that of each of its prefixes', async () => {
  const name = fc.string({ unit: fc.constantFrom('a', 'b', '😀'), maxLength: 4 });
  const scopes = fc.array(fc.oneof(fc.record({ key: name }), fc.record({ prefix: name })), { maxLength: 20 });
  const property = fc.property(scopes, name, (drawn, key) => {
    const table = new SchemaTable(drawn.map((scope) => ({ scope, isNested: false, text: 'true' })));
    const expected = table.all.filter(({ scope }) =>
      'key' in scope ? scope.key === key : key.startsWith(scope.prefix),
    );
    expect([table.covering(key), table.appliesTo(put(key))]).toEqual([expected.reverse(), expected.length > 0]);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test.each<Command>([
  put('a/1'),
  { kind: 'batch', writes: [put('b'), put('a/1')].map((command, position) => ({ command, position })) },
  {
    kind: 'transaction',
    if: [],
    else: [],
    then: [{ op: 'txn', if: [], else: [], then: [{ op: 'put', key: 'a/1', value }] }],
  },
])('a $kind is applied only if it was checked against the present schemas', (command) => {
  const node = new Driver(schemaLevel);
  const idempotency = { key: 'k', fingerprint: 'f', retentionMs: 1000 };
  node.apply(attach('a/'));
  const outdated = checkOf(node);
  node.apply(attach('a/', '{}'));
  expect(node.apply(command, { idempotency }).kind).toBe('schemaOutdated');
  expect(node.apply(command, { idempotency, ...outdated }).kind).toBe('schemaOutdated');
  expect(node.store.revision()).toBe(0);
  node.apply(command, { idempotency, ...checkOf(node) });
  expect(node.store.read().keyspace.get('a/1')).toBeDefined();
  expect(node.apply(put('other'), outdated).kind).toBe('written');
});

test('the verdict of a deleted schema does not count', () => {
  const node = new Driver(schemaLevel);
  node.apply(attach('a/'));
  const invalid = checkOf(node, [0]);
  expect(node.apply(put('a/1'), invalid).kind).toBe('schemaViolation');
  node.apply(detach('a/'));
  expect(node.apply(put('a/1'), invalid).kind).toBe('schemaOutdated');
});

test('a conditional change is applied only to the schema with its digest', () => {
  const node = new Driver(schemaConditionLevel);
  const digest = () => node.store.peek().schemas.table.digestOf({ prefix: 'a/' });
  const kindOf = (command: SchemaCommand, ifDigest: number) => node.apply({ ...command, ifDigest }).kind;
  expect([kindOf(attach('a/'), 0), kindOf(attach('a/', '{}'), 0)]).toEqual(['written', 'conditionFailed']);
  const first = digest();
  node.apply(attach('b/'));
  expect(kindOf(attach('a/', '{}'), first)).toBe('written');
  const checksum = node.store.checksum();
  expect([kindOf(attach('a/'), first), kindOf(detach('a/'), first)]).toEqual(['conditionFailed', 'conditionFailed']);
  expect(node.store.checksum()).toBe(checksum);
  expect(node.reloaded().peek().schemas.table.digestOf({ prefix: 'a/' })).toBe(digest());
  expect([kindOf(detach('a/'), digest()), kindOf(attach('a/'), first)]).toEqual(['deleted', 'conditionFailed']);
});

test('a late attempt of a refused change stays refused once its condition holds', () => {
  const node = new Driver(schemaConditionLevel);
  const idempotency = { key: 'k', fingerprint: 'f', retentionMs: 1000 };
  const attempt = () => node.apply({ ...attach('a/', '{}'), ifDigest: 0 }, { idempotency });
  node.apply(attach('a/'));
  const refusal = attempt();
  node.apply(detach('a/'));
  expect([refusal.kind, attempt()]).toEqual(['conditionFailed', refusal]);
});

test('schemas are part of the checksum and of snapshots', () => {
  const node = new Driver(schemaLevel);
  const empty = node.store.checksum();
  node.apply(attach('é/', '{"const":"é"}'));
  expect(node.store.checksum()).not.toBe(empty);
  expect(node.reloaded().peek().schemas.table).toEqual(node.store.peek().schemas.table);
  node.apply(detach('é/'));
  expect(node.store.checksum()).toBe(empty);
});

test('schemas count towards the quota', () => {
  const node = new Driver(schemaLevel);
  node.apply({
    kind: 'quota',
    step: 'announce',
    capacity: { id: 'n', storeBytes: 2000, idempotencyBytes: 0, historyBytes: 0 },
  });
  const steps = [
    attach('a/', '{}'.padEnd(1480)),
    attach('b/'),
    put('c'),
    attach('a/', '{}'.padEnd(1479)),
    detach('a/'),
    put('c'),
  ];
  expect(steps.map((step) => node.apply(step).kind)).toEqual([
    'written',
    'quotaExceeded',
    'quotaExceeded',
    'written',
    'deleted',
    'written',
  ]);
});

test('schemas have a limit together', () => {
  const node = new Driver(schemaLevel);
  const kinds = Array.from(
    { length: 16 },
    (_, index) => node.apply(attach(`${index}`, '{}'.padEnd(schemaBytesMax))).kind,
  );
  expect(kinds.slice(-2)).toEqual(['written', 'schemaTableFull']);
});
