import type { Deletion } from '../../../../src/shared/protocol/answers.js';
import { transactionOperationsMax } from '../../../../src/shared/rules/limits.js';

/** The deletions of one revision. */
interface Step extends Omit<Deletion, 'key'> {
  readonly keyCount: number;
}

/** Between two writes of one command. It allows for an election. */
const pauseMsMax = 15_000;

/** Finds where the latest deletion began. `--prune`, and `del` with several operands, delete in several revisions. */
export class DeletionSteps {
  keyCount = 0;
  private readonly byRevision = new Map<number, Step>();

  add({ revision, time, token }: Deletion): void {
    this.byRevision.set(revision, {
      revision,
      time,
      token,
      keyCount: (this.byRevision.get(revision)?.keyCount ?? 0) + 1,
    });
    this.keyCount += 1;
  }

  /** The first revision of the latest deletion, and the number of its keys. */
  latest(): Pick<Step, 'revision' | 'keyCount'> | undefined {
    let joined: Step | undefined;
    for (const step of [...this.byRevision.values()].sort((left, right) => right.revision - left.revision)) {
      if (joined !== undefined && !isSameCommand({ step, next: joined })) {
        break;
      }
      joined = { ...step, keyCount: step.keyCount + (joined?.keyCount ?? 0) };
    }
    return joined;
  }
}

/** An estimate, because the history does not record commands. A full transaction is rarely the last one. */
function isSameCommand({ step, next }: { readonly step: Step; readonly next: Step }): boolean {
  const pauseMs = step.time === null || next.time === null ? 0 : Date.parse(next.time) - Date.parse(step.time);
  const continues = step.revision + 1 === next.revision || step.keyCount === transactionOperationsMax;
  return continues && step.token === next.token && pauseMs <= pauseMsMax;
}
