import { expect, it } from '@jest/globals';
import type { FinalState } from '../../tools/chaos/checks/final-state.js';
import type { Finding } from '../../tools/chaos/workload/observation.js';
import type { Page } from '../../tools/chaos/workload/reads.js';
import { accountKeys, balance, openingUnits } from '../../tools/chaos/transfers/accounts.js';
import { PagesSeen } from '../../tools/chaos/transfers/pages-seen.js';
import { checkReplay } from '../../tools/chaos/transfers/replay.js';
import type { Transaction } from '../../tools/chaos/transfers/transact.js';

const [a = '', b = '', c = '', ...others] = accountKeys;

/** Opens the accounts, moves 30 units from a to b, and is refused at c, which was seen when a still had them. */
const opening = transaction('c0-1', 1, {
  seen: accountKeys.map((key) => ({ key, modRevision: 0, value: '' })),
  writes: Object.fromEntries(accountKeys.map((key) => [key, balance(openingUnits, 'c0-1')])),
});
const transfer = transaction('c0-2', 2, {
  seen: [seen(a, 1), seen(b, 1)],
  writes: { [a]: balance(70, 'c0-2'), [b]: balance(130, 'c0-2') },
});
const refused = transaction('c0-3', 3, {
  seen: [seen(c, 1), seen(a, 1)],
  writes: { [c]: balance(110, 'c0-3'), [a]: balance(90, 'c0-3') },
  succeeded: false,
});
const transactions = [opening, transfer, refused];

function transaction(name: string, revision: number, parts: Partial<Transaction>): Transaction {
  const defaults = { seen: [], writes: {}, comparesValues: false, succeeded: true, countKey: 'transactions/c0' };
  return { ...defaults, name, revision, ...parts };
}

function seen(key: string, modRevision: number) {
  return { key, modRevision, value: balance(openingUnits, 'c0-1') };
}

function item(key: string, { units = 100, by = 'c0-1', revision = 1 } = {}) {
  const value = balance(units, by);
  return { key, value, createRevision: 1, modRevision: revision, version: revision };
}

const ofFirst = accountKeys.map((key) => item(key));
const ofSecond = [
  item(a, { units: 70, by: 'c0-2', revision: 2 }),
  item(b, { units: 130, by: 'c0-2', revision: 2 }),
  ...[c, ...others].map((key) => item(key)),
];

function checksOf(pages: readonly Omit<Page, 'seenBy'>[], { count = 3, sent = transactions } = {}): string[] {
  const findings: Finding[] = [];
  const book = new PagesSeen((finding) => findings.push(finding));
  pages.forEach((page) => {
    book.add({ ...page, seenBy: 'node01' });
  });
  const counted = { key: 'transactions/c0', value: 'c0-3', createRevision: 1, modRevision: 3, version: count };
  const state: FinalState = { nodeId: 'node01', checksum: '', items: [...ofSecond, counted] };
  return [...findings, ...checkReplay(sent, { pages: book.inOrder, states: [state] })].map(({ check }) => check);
}

it('transfers and reads of their past are accepted, in whatever order they were seen', () => {
  const pages = [
    { revision: 3, items: ofSecond },
    { revision: 1, items: ofFirst },
    { revision: 2, items: ofSecond },
    { revision: 1, items: ofFirst },
  ];
  expect(checksOf(pages)).toEqual([]);
  expect(checksOf([], { sent: transactions.toReversed() })).toEqual([]);
});

it('a revision that shows something else later on is found', () => {
  const pages = [
    { revision: 1, items: ofFirst },
    { revision: 1, items: ofSecond },
  ];
  expect(checksOf(pages)).toEqual(['reads of the past']);
});

it('a key that is read alone is as in the page of its revision', () => {
  const findings: Finding[] = [];
  const book = new PagesSeen((finding) => findings.push(finding));
  book.add({ revision: 1, items: ofFirst, seenBy: 'node01' });
  book.addItem({ revision: 1, items: ofFirst.slice(3, 4), seenBy: 'node02' });
  expect(findings).toEqual([]);
  book.addItem({ revision: 1, items: ofSecond.slice(0, 1), seenBy: 'node02' });
  expect(findings).toMatchObject([{ check: 'reads of the past' }]);
});

it('a state that the transactions do not lead to is found, also where its sum is right', () => {
  expect(checksOf([{ revision: 2, items: ofFirst }])).toEqual(['states by replay']);
});

it('units that were made, and accounts below 0, are found', () => {
  const made = [item(a, { units: 130 }), ...ofFirst.slice(1)];
  const below = [item(a, { units: -10 }), item(b, { units: 210 }), ...ofFirst.slice(2)];
  expect(checksOf([{ revision: 1, items: made }])).toContain('sum of the accounts');
  expect(checksOf([{ revision: 1, items: below }])).toContain('sum of the accounts');
});

it('a transaction that took effect twice is found', () => {
  expect(checksOf([], { count: 4 })).toEqual(['effects of transactions']);
});

it('conditions that were decided wrongly are found', () => {
  const sent = [opening, { ...transfer, seen: [seen(a, 1), seen(b, 0)] }, refused];
  expect(checksOf([], { sent })).toEqual(['conditions of transactions']);
  const withoutReason = [opening, transfer, { ...refused, seen: [seen(c, 1), seen(a, 2)] }];
  expect(checksOf([], { sent: withoutReason })).toEqual(['conditions of transactions']);
});
