import type { FinalState } from '../checks/final-state.js';
import type { Finding } from '../workload/observation.js';
import { lastKey } from '../watches/manner.js';
import type { Item } from '../workload/reads.js';
import { accountPrefix } from './accounts.js';
import type { PagesSeen } from './pages-seen.js';
import type { Transaction } from './transact.js';

type ReplayedItem = Item & { readonly createRevision: number };

/**
 * Runs all transactions once more on a plain map, in the order of their revisions. Each one must have been answered as it is
 * here, and every page that was seen and every final state must be the one that results: a transaction that took effect
 * twice, in part, or not at all shows in one of them.
 */
export function checkReplay(
  transactions: readonly Transaction[],
  { pages, states }: { readonly pages: PagesSeen['inOrder']; readonly states: readonly FinalState[] },
): Finding[] {
  const keys = new Map<string, ReplayedItem>();
  const findings: Finding[] = [];
  const left = [...pages];
  const checkPagesBefore = (revision: number): void => {
    const expected = textOf(keys, accountPrefix);
    for (let page = left[0]; page !== undefined && page.revision < revision; page = left[0]) {
      left.shift();
      if (page.text !== expected) {
        const text = `revision ${page.revision} is ${expected}, but ${page.seenBy} showed ${page.text}`;
        findings.push({ check: 'states by replay', text });
      }
    }
  };
  for (const transaction of [...transactions].sort((one, other) => one.revision - other.revision)) {
    checkPagesBefore(transaction.revision);
    findings.push(...replay(keys, transaction));
  }
  checkPagesBefore(Infinity);
  return [...findings, ...states.flatMap((state) => checkState(keys, state))];
}

function replay(keys: Map<string, ReplayedItem>, transaction: Transaction): Finding[] {
  const { seen, succeeded, revision, writes, countKey, name } = transaction;
  const holds = seen.every(({ key, modRevision }) => (keys.get(key)?.modRevision ?? 0) === modRevision);
  for (const [key, value] of Object.entries({ ...(succeeded ? writes : {}), [countKey]: name })) {
    const { createRevision, version } = keys.get(key) ?? { createRevision: revision, version: 0 };
    keys.set(key, { key, value, createRevision, modRevision: revision, version: version + 1 });
  }
  if (holds === succeeded) {
    return [];
  }
  const text = `the conditions of ${JSON.stringify(transaction)} ${holds ? 'held' : 'did not hold'}`;
  return [{ check: 'conditions of transactions', text }];
}

function checkState(keys: ReadonlyMap<string, ReplayedItem>, { nodeId, items }: FinalState): Finding[] {
  const found = JSON.stringify(items.filter(({ key }) => key !== lastKey));
  const expected = textOf(keys, '');
  return expected === found
    ? []
    : [{ check: 'effects of transactions', text: `${nodeId} holds ${found} in the end instead of ${expected}` }];
}

/** The keys of a prefix as a page shows them. */
function textOf(keys: ReadonlyMap<string, ReplayedItem>, prefix: string): string {
  const items = [...keys.values()].filter(({ key }) => key.startsWith(prefix));
  return JSON.stringify(items.sort((left, right) => (left.key < right.key ? -1 : 1)));
}
