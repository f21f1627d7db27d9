import { isDeepStrictEqual } from 'node:util';
import type { ReadOptions } from '../../../../packages/client/src/index.js';
import type { DeletionPage, History, Item } from '../../../../src/shared/protocol/answers.js';
import type { Epoch } from '../cluster/epoch.js';
import type { Covers, Version } from '../cluster/retention.js';
import type { World } from '../world.js';
import { finishedIndexOf } from './erasure-check.js';
import { sameItems } from './watch-check.js';

/**
 * Compares one read of the past with the log. Create it when the call begins. Any epoch may explain the response, because a node
 * that a recovery has left behind still serves stale reads.
 */
export class PastReadCheck {
  /** For each epoch, the node that responds has applied the erases up to this index. */
  private readonly seenIndexes: ReadonlyMap<Epoch, number>;

  constructor(
    private readonly world: World,
    private readonly what: string,
    level: ReadOptions['level'],
  ) {
    const indexOf = (epoch: Epoch): number =>
      level === undefined ? epoch.commits.length : finishedIndexOf(world, epoch);
    this.seenIndexes = new Map(world.ledger.epochs.map((epoch) => [epoch, indexOf(epoch)]));
  }

  /** @throws The error. */
  onFailure(covers: Covers, revision: number, error: unknown): never {
    const { report, ledger, epoch, client } = this.world;
    if (!client.hasCode(error, 'REVISION_GONE')) {
      throw error;
    }
    if (ledger.epochs.every(({ retention }) => revision >= retention.keptFrom(covers))) {
      report.violate('retention', `${this.what} was refused at revision ${revision}`);
    } else if (revision >= epoch.retention.horizon) {
      report.count('erasedReadRefused');
    }
    throw error;
  }

  /** @param found - All covered keys, or their number. */
  onKeys(covers: Covers, revision: number, found: readonly Item[] | number): void {
    const { report, epoch: latest } = this.world;
    if (revision < latest.retention.erasedBelow(() => true, this.seenIndexes.get(latest) ?? 0)) {
      report.count('readBesideErase');
    }
    this.require(`${JSON.stringify(found)} at revision ${revision}`, {
      isComplete: (epoch) => {
        const expected = epoch.coveredAt(covers, revision);
        return typeof found === 'number' ? found === expected.size : sameItems(found, expected);
      },
      isErased: (epoch) => revision < this.erasedBelow(epoch, covers),
    });
  }

  /** @param history - Must fit into one page. */
  onHistory(key: string, { changes, revision }: History): void {
    const covers: Covers = (other) => other === key;
    const found = changes.map((change) => [change.revision, change.value]);
    if (changes.at(-1)?.revision === this.erasedBelow(this.world.epoch, covers)) {
      this.world.report.count('historyEndedAtErase');
    }
    this.require(`${JSON.stringify(found)} at revision ${revision}`, {
      isComplete: ({ retention }) => {
        const from = Math.max(retention.horizon + 1, retention.erasedBelow(covers));
        const expected = (retention.versions.get(key) ?? []).filter((each) => each.revision <= revision).reverse();
        const count = Math.max(found.length, expected.filter((each) => each.revision >= from).length);
        // A later restore has cleared the versions.
        return revision < retention.horizon || isDeepStrictEqual(found, expected.slice(0, count).map(pairOf));
      },
      isErased: (epoch) => changes.some((change) => change.revision < this.erasedBelow(epoch, covers)),
    });
  }

  /** @param page - Must be the only one. */
  onDeletions(prefix: string, { deletions, revision }: DeletionPage): void {
    const erasedBelow = (epoch: Epoch, key: string): number => this.erasedBelow(epoch, (other) => other === key);
    const { epoch: latest, report } = this.world;
    if ([...deletedAt(latest, prefix, revision)].some(([key, at]) => at === erasedBelow(latest, key))) {
      report.count('erasedDeletionOmitted');
    }
    this.require(`${JSON.stringify(deletions, ['key', 'revision'])} at revision ${revision}`, {
      isComplete: (epoch) => {
        const [expected, found] = [deletedAt(epoch, prefix, revision), new Set(deletions.map(({ key }) => key))];
        return (
          deletions.every((deletion) => expected.get(deletion.key) === deletion.revision) &&
          [...expected].every(([key, at]) => found.has(key) || at <= epoch.retention.keptFrom((other) => other === key))
        );
      },
      isErased: (epoch) => deletions.some((deletion) => deletion.revision <= erasedBelow(epoch, deletion.key)),
    });
  }

  private require(response: string, tests: Record<'isComplete' | 'isErased', (epoch: Epoch) => boolean>): void {
    const { ledger, report } = this.world;
    const sources = ledger.epochs.filter(tests.isComplete);
    if (sources.length === 0) {
      report.violate('retention', `${this.what} differs from the log: ${response}`);
    } else if (sources.every(tests.isErased)) {
      report.violate('erasure', `${this.what} has what was erased: ${response}`);
    }
  }

  private erasedBelow(epoch: Epoch, covers: Covers): number {
    return epoch.retention.erasedBelow(covers, this.seenIndexes.get(epoch) ?? 0);
  }
}

function pairOf({ revision, change }: Version): unknown[] {
  return [revision, change.type === 'put' ? change.value : undefined];
}

/** The keys whose latest change up to a revision is a deletion, each with the revision of that. */
function deletedAt({ log }: Epoch, prefix: string, until: number): Map<string, number> {
  const deleted = new Map<string, number>();
  for (const { revision, changes } of log.filter((each) => each.revision <= until)) {
    for (const { key, type } of changes.filter((change) => change.key.startsWith(prefix))) {
      if (type === 'delete') {
        deleted.set(key, revision);
      } else {
        deleted.delete(key);
      }
    }
  }
  return deleted;
}
