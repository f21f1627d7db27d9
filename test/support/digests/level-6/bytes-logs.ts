import type { Operation, Value } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { json, put, transaction } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { binary, bytesChunk, putBytes } from './builders.js';

/** Values that are bytes instead of JSON (ADR 30). */
export const bytesLogs: readonly LogDefinition[] = [
  ...atLevels([6], 'bytes that replace JSON, and the reverse', replacements),
  ...atLevels([6], 'bytes with lifetimes', lifetimes, 4),
  ...atLevels([6], 'conditions on bytes', conditions),
  ...atLevels([6], 'the size of bytes in transaction results', resultSizes),
  ...atLevels([6], 'bytes in a full store', fullStore),
  ...atLevels([6], 'a restore of bytes', restore, 4),
];

const readAll = transaction([make.list('')]);

function replacements(log: Log): void {
  log.sendAll([put('k'), putBytes('k', json(1)), readAll, put('k'), readAll]);
  log.sendAll([putBytes('empty', binary(0)), putBytes('all', Uint8Array.from(make.range(256))), readAll]);
  log.whileFrozen(() => {
    log.sendAll([putBytes('all', binary(256)), put('empty'), putBytes('large', binary(70_000)), make.remove('all')]);
  });
  const create = { ...putBytes('once'), condition: { kind: 'ifNoneMatch' } } as const;
  log.sendAll([create, create], { key: 'create' });
  log.sendAll([create, { ...create, condition: { kind: 'ifMatch', modRevision: log.revision } }]);

  // These are malformed.
  log.sendAll([{ ...put(['a', 'b']), isBytes: true }, putBytes(''), put('k', binary()), put('k', binary(0))]);
  log.send(make.removePrefix(''));
}

function lifetimes(log: Log): void {
  const leased = putBytes('leased', binary(), { lease: 1 });
  log.sendAll([leased, make.grant(1), leased, putBytes('ttl', binary(0), { ttlMs: 1000 })]);
  log.sendAll([putBytes('kept', binary(), { lease: 1 }), putBytes('kept'), make.acquire('x', 2)]);
  const fence = { lock: 'x', fence: log.revision };
  log.send(make.acquire('x', 3));
  log.sendAll([putBytes('fenced'), putBytes(make.holderKey('x', 2)), putBytes('fenced')], { fence });
  log.send(
    transaction([{ op: 'put', key: 't', value: binary(), isBytes: true, lifetime: { lease: 1 } }, make.list('')]),
  );
  log.wait(1000);
  log.sendAll([make.expireLeases, make.revoke(1), readAll]);
}

/** Bytes equal neither the same JSON text nor their base64. More than eight conditions are compared in steps. */
function conditions(log: Log): void {
  const values: Value[] = [
    ...[binary(0), binary(), json(1), Buffer.from('1.0')].map((value) => ({ value, isBytes: true })),
    ...[json(1), json('/wD+'), json('')].map((value) => ({ value })),
  ];
  const comparisons = (is: '=' | '!='): Operation[] =>
    values.map((value) => ({ op: 'txn', if: [{ key: 'k', field: 'value', is, ...value }], then: [], else: [] }));
  const both = transaction([...comparisons('='), ...comparisons('!=')]);
  log.send(both);
  for (const value of values) {
    log.send(
      transaction([
        { op: 'put', key: 'k', ...value },
        { op: 'get', key: 'k' },
      ]),
    );
    log.sendAll([transaction(comparisons('=')), both]);
  }
}

/** The limits count the base64 and its marker. Each pair of lengths is just within and just beyond a limit. */
function resultSizes(log: Log): void {
  const item = '{"key":"k","value":"","encoding":"base64","createRevision":1,"modRevision":1,"version":1}';
  const around = (limit: number): number[] => [0, 1].map((more) => Math.floor((limit - item.length) / 4) * 3 + more);
  const get: Operation = { op: 'get', key: 'k' };
  for (const length of around(16_384)) {
    log.sendAll([putBytes('k', binary(length)), transaction(make.range(64).map(() => get))]);
  }
  for (const length of around(1024 - '[{"item":}]'.length)) {
    log.send(putBytes('k', binary(length)));
    log.sendAll([transaction([get]), transaction([get])], { key: `k${length}` });
  }
}

/** Bytes cost 160 more than JSON, and a lifetime adds nothing to that. */
function fullStore(log: Log): void {
  const fitting = 1000 - 3 - 200 - 160;
  log.sendAll([make.announce(1000, 0), putBytes('k', binary(fitting + 1)), putBytes('k', binary(fitting))]);
  log.sendAll([
    put('k', make.padded(fitting + 160)),
    putBytes('k', binary(fitting), { ttlMs: 1000 }),
    putBytes('e', binary(0)),
  ]);
  for (const length of [fitting + 1, fitting]) {
    log.send(transaction([{ op: 'put', key: 'k', value: binary(length), isBytes: true }]));
  }
  [fitting + 1, fitting, 0].forEach((length) => log.send(putBytes('k', binary(length)), { key: `k${length}` }));
}

function restore(log: Log): void {
  log.sendAll([putBytes('old'), make.beginRestore('r'), bytesChunk('r', 0, ['a', 'b']), make.chunk('r', 1, ['c'])]);
  log.sendAll([bytesChunk('r', 2, ['d'], binary(0)), make.commit('r', 3, 4), readAll, put('a'), putBytes('c')]);
  log.sendAll([make.beginRestore('unordered'), bytesChunk('unordered', 0, ['b', 'a'])]);
  log.sendAll([make.announce(2000), make.beginRestore('large'), bytesChunk('large', 0, ['a'], binary(2000))]);
}
