import { describe, expect, test } from '@jest/globals';
import type { Fence, Operation, Transaction } from '../../state-machine/index.js';
import { requiredLevel } from './required-level.js';

const get: Operation = { op: 'get', key: 'a' };
const deletion: Operation = { op: 'deletePrefix', prefix: 'p' };
const inner = (then: readonly Operation[], otherwise: readonly Operation[]): Operation => ({
  op: 'txn',
  if: [],
  then,
  else: otherwise,
});
const elses = (count: number): Operation[] => Array<Operation>(count).fill(inner([], [get]));

test.each<[string, number, Operation[]]>([
  ['15 else branches after a deletePrefix', 2, [deletion, ...elses(15)]],
  ['16 else branches after a deletePrefix', 5, [deletion, ...elses(16)]],
  [
    '16 else branches after a deletePrefix, at other depths',
    5,
    [inner([], [deletion, ...elses(8)]), inner(elses(8), [])],
  ],
  ['63 else branches before a deletePrefix', 2, [...elses(63), deletion]],
  ['60 else branches as the alternative of a deletePrefix', 2, [inner([deletion], elses(60))]],
  ['63 branches without an else after a deletePrefix', 2, [deletion, ...Array<Operation>(63).fill(inner([get], []))]],
])('a transaction with %s needs level %i', (_shape, level, then) => {
  expect(levelOf({ if: [], then, else: [] })).toBe(level);
});

describe.each<[string, (key: string) => Operation]>([
  ['put', (key) => ({ op: 'put', key, value: Uint8Array.of(0x31) })],
  ['delete', (key) => ({ op: 'delete', key })],
  ['deletePrefix', (prefix) => ({ op: 'deletePrefix', prefix })],
])('95 %s operations after a long deletePrefix', (_op, write) => {
  test.each([
    [14, 1000, 5],
    [8, 1000, 5],
    [5, 1000, 2],
    [14, 1, 2],
  ])('and %i else branches, sharing %i characters with it, need level %i', (branches, shared, level) => {
    const long: Operation = { op: 'deletePrefix', prefix: `${'p'.repeat(1000)}/` };
    const writes = Array.from({ length: 95 }, (_, index) => write(`${'p'.repeat(shared)}${index}`.padEnd(1003, '/')));
    expect(levelOf({ if: [], then: [long, ...elses(branches), ...writes], else: [] })).toBe(level);
    expect(levelOf({ if: [], then: [...elses(branches), ...writes, long], else: [] })).toBe(2);
  });
});

test('a fence or a lease needs level 3', () => {
  expect(levelOf({ if: [], then: [get], else: [] }, { lock: 'a', fence: 1 })).toBe(3);
  expect(levelOf({ if: [{ key: 'a', field: 'lease', is: '=', number: 0 }], then: [], else: [] })).toBe(3);
});

function levelOf(transaction: Transaction, fence?: Fence): number {
  return requiredLevel({ command: { kind: 'transaction', ...transaction }, fence });
}
