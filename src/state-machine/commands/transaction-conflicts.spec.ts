import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { conflictOf } from './transaction-conflicts.js';
import type { Operation, Transaction } from './transactions.js';

const target = fc.string({ unit: fc.constantFrom('a', 'b', '\uffff', '\u{10000}'), minLength: 1, maxLength: 3 });

function transactions(depth: number): fc.Arbitrary<Transaction> {
  const plain: fc.Arbitrary<Operation> = fc.oneof(
    target.map((key): Operation => ({ op: 'put', key, value: Uint8Array.of(0x31) })),
    fc.record({ op: fc.constantFrom('delete' as const, 'get' as const), key: target }),
    target.map((prefix): Operation => ({ op: 'deletePrefix', prefix })),
  );
  const inner = depth === 1 ? plain : transactions(depth - 1).map((rest): Operation => ({ op: 'txn', ...rest }));
  const branch = fc.array(fc.oneof(plain, inner), { maxLength: 3 });
  return fc.record({ if: fc.constant([]), then: branch, else: branch });
}

/** The operations of each way through a transaction. */
function runsOf(transaction: Transaction): Operation[][] {
  const extend = (runs: Operation[][], operation: Operation): Operation[][] =>
    (operation.op === 'txn' ? runsOf(operation) : [[operation]]).flatMap((end) => runs.map((run) => [...run, ...end]));
  return [transaction.then, transaction.else].flatMap((branch) => branch.reduce(extend, [[]]));
}

function operationsOf(transaction: Transaction): Operation[] {
  return [...transaction.then, ...transaction.else].flatMap((one) => (one.op === 'txn' ? operationsOf(one) : [one]));
}

function targetOf(operation: Operation | undefined): string | null {
  if (operation?.op === 'put' || operation?.op === 'delete') {
    return operation.key;
  }
  return operation?.op === 'deletePrefix' ? operation.prefix : null;
}

function writes(operation: Operation, key: string | null): boolean {
  return (
    key !== null && (operation.op === 'deletePrefix' ? key.startsWith(operation.prefix) : key === targetOf(operation))
  );
}

test('the conflict is the one that trying every pair of every run finds first', async () => {
  const sample = await fc.sample(transactions(3), { seed: 1, numRuns: 2000 });
  const expected = sample.map((transaction) => {
    const late = runsOf(transaction).flatMap((run) =>
      run.filter((one, index) =>
        run.slice(0, index).some((other) => writes(one, targetOf(other)) || writes(other, targetOf(one))),
      ),
    );
    return targetOf(operationsOf(transaction).find((operation) => late.includes(operation)));
  });
  expect(sample.map(conflictOf)).toEqual(expected);
  expect(expected.filter((conflict) => conflict === null).length).toBeGreaterThan(400);
  expect(expected.filter((conflict) => conflict !== null).length).toBeGreaterThan(400);
});

test.each([
  ['other', null],
  ['old/1', 'old/1'],
])('a deleted prefix is compared with %s across as many else branches as the limits allow', (key, conflict) => {
  const inner: Operation = { op: 'txn', if: [], then: [], else: [{ op: 'get', key: 'a' }] };
  const then: Operation[] = [
    { op: 'deletePrefix', prefix: 'old/' },
    ...Array<Operation>(63).fill(inner),
    { op: 'delete', key },
  ];
  expect(conflictOf({ if: [], then, else: [] })).toBe(conflict);
});
