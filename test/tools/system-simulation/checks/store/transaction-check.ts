import type { TransactionAnswer } from '../../../../../packages/client/src/index.js';
import type { Item } from '../../../../../src/shared/protocol/answers.js';
import type { Epoch, Revision } from '../../cluster/epoch.js';
import type { World } from '../../world.js';
import { dataPrefix } from '../watch-check.js';

export const bankPrefix = `${dataPrefix}bank/`;

/** Both branches of a transfer write its receipt to this key, so each execution has a revision. */
export const receiptKey = `${bankPrefix}receipt`;

export interface Transfer {
  /** Unique. */
  readonly receipt: string;
  readonly conditions: readonly (Pick<Item, 'key' | 'value'> | Pick<Item, 'key' | 'modRevision'>)[];
  /** What it writes if all conditions hold. */
  readonly balances: readonly Pick<Item, 'key' | 'value'>[];
}

interface Listing {
  readonly prefix: string;
  readonly revision: number;
  readonly items: readonly Item[];
}

/** Evaluates each transfer as its caller stated it on a plain map, and compares the log, the responses and all listings with that. */
export class TransactionCheck {
  /** By their receipts. */
  private readonly transfers = new Map<unknown, Transfer>();

  constructor(private readonly world: World) {}

  /** @param send - Each branch must end with a listing of {@link bankPrefix}. @throws What `send` throws. */
  async track(transfer: Transfer, send: () => Promise<TransactionAnswer>): Promise<TransactionAnswer> {
    const { ledger, report } = this.world;
    this.transfers.set(transfer.receipt, transfer);
    const response = await send();
    const { succeeded, revision, results } = response;
    const isAsReported = (epoch: Epoch): boolean =>
      epoch.itemsAt(receiptKey, revision).get(receiptKey)?.value === transfer.receipt &&
      holds(transfer, epoch.itemsAt(bankPrefix, revision - 1)) === succeeded;
    if (!ledger.epochs.some(isAsReported)) {
      report.violate('transaction', `the transfer of revision ${revision} wrongly reports succeeded: ${succeeded}`);
    }
    if (results !== null) {
      const items = results.flatMap((result) => ('items' in result ? result.items : []));
      this.compare('a transfer', { prefix: bankPrefix, revision, items });
    }
    return response;
  }

  /** Earlier revisions have passed this check, so the log's state before this one is also that of the model. */
  onRevision({ revision, changes }: Revision): void {
    const { epoch, report } = this.world;
    if (!changes.some(({ key }) => key.startsWith(bankPrefix))) {
      return;
    }
    const [model, actual] = [epoch.itemsAt(bankPrefix, revision - 1), epoch.itemsAt(bankPrefix)];
    const transfer = this.transfers.get(actual.get(receiptKey)?.value);
    if (transfer !== undefined) {
      const succeeds = holds(transfer, model);
      report.count(succeeds ? 'transferApplied' : 'transferRefused');
      for (const { key, value } of [
        ...(succeeds ? transfer.balances : []),
        { key: receiptKey, value: transfer.receipt },
      ]) {
        const { createRevision, version } = model.get(key) ?? { createRevision: revision, version: 0 };
        model.set(key, { key, value, createRevision, modRevision: revision, version: version + 1 });
      }
    }
    const [found, expected] = [describe(inOrder(actual)), describe(inOrder(model))];
    if (found !== expected) {
      report.violate('transaction', `revision ${revision} has ${found} instead of ${expected}`);
    }
  }

  /** Any epoch will do, because a node that a recovery has left behind still serves stale reads. */
  compare(who: string, { prefix, revision, items }: Listing): void {
    const { ledger, report } = this.world;
    const isEqual = (epoch: Epoch): boolean =>
      revision <= epoch.store.revision() && describe(inOrder(epoch.itemsAt(prefix, revision))) === describe(items);
    report.count('listingCompared');
    if (!ledger.epochs.some(isEqual)) {
      report.violate('transaction', `${who} read ${describe(items)}, which is not ${prefix} at revision ${revision}`);
    }
  }
}

function holds({ conditions }: Transfer, items: ReadonlyMap<string, Item>): boolean {
  return conditions.every((condition) => {
    const item = items.get(condition.key);
    return 'value' in condition ? condition.value === item?.value : condition.modRevision === (item?.modRevision ?? 0);
  });
}

function inOrder(items: ReadonlyMap<string, Item>): Item[] {
  return [...items.values()].sort((one, other) => (one.key < other.key ? -1 : 1));
}

function describe(items: readonly Item[]): string {
  return JSON.stringify(items, ['key', 'value', 'createRevision', 'modRevision', 'version']);
}
