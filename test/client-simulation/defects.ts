import type { Edit } from '../mutants/mutant.js';
import type { Check } from './report.js';

/** A bug that the client once had, as edits of its present sources. */
export interface Defect {
  readonly name: string;
  readonly bug: string;
  readonly edits: readonly Edit[];
  /** The check that it violates. */
  readonly check: Check;
}

const client = 'packages/client/src';

export const defects: readonly Defect[] = [
  {
    name: 'silent-release',
    bug: 'a lock is released without aborting its signal',
    edits: [
      {
        file: `${client}/locking/lock.ts`,
        before: "working.end(lostError('The lock was released, because its work has ended.'));",
        after: '',
      },
    ],
    check: 'exclusion',
  },
  {
    name: 'buffered-events',
    bug: 'a watch delivers buffered events after an abort',
    edits: [
      {
        file: `${client}/requests/response-stream.ts`,
        before: 'scope.throwIfEnded();\n        yield item;',
        after: 'yield item;',
      },
      {
        file: `${client}/watching/open-watch.ts`,
        before: 'scope.throwIfEnded();\n      if (isWanted(value))',
        after: 'if (isWanted(value))',
      },
    ],
    check: 'delivery',
  },
  {
    name: 'denied-write',
    bug: 'a write that the loss of its lock interrupts claims not to have happened',
    edits: [
      {
        file: `${client}/requests/requester.ts`,
        before: 'throw abortOutcomeOf(signal.reason, verdicts);',
        after: 'throw signal.reason;',
      },
    ],
    check: 'outcome',
  },
  {
    name: 'late-retry',
    bug: 'a retry after a freeze outlives its idempotency record',
    edits: [
      { file: `${client}/requests/requester.ts`, before: ' || !deadline.allows(0)', after: '' },
      { file: `${client}/requests/sender.ts`, before: 'uncertainMs > retentionMarginMs', after: 'false' },
    ],
    check: 'at-most-once',
  },
  {
    name: 'foreign-revision',
    bug: 'a copy resumes at its revision in a rebuilt cluster',
    edits: [{ file: `${client}/watching/watch.ts`, before: 'isOther && cursor !== null', after: 'false' }],
    check: 'copy',
  },
  {
    name: 'unconfirmed-holder',
    bug: 'a renewal does not notice that the lock has another holder',
    edits: [{ file: `${client}/locking/lock-request.ts`, before: 'body.fence !== fence', after: 'false' }],
    check: 'removal',
  },
  {
    name: 'final-proxy-error',
    bug: "a proxy's 404 ends a watch",
    edits: [
      {
        file: `${client}/watching/connection.ts`,
        before: 'isWrongSite(error) && !requester.hasReachedNode',
        after: 'isWrongSite(error)',
      },
    ],
    check: 'recovery',
  },
  {
    name: 'leaked-timer',
    bug: 'the timer of a watch outlives its connection',
    edits: [
      {
        file: `${client}/requests/response-stream.ts`,
        before: 'yield item;\n        cancel = scope.setTimer(',
        after: 'yield item;\n        cancel = scope.runtime.setTimer(',
      },
    ],
    check: 'cleanup',
  },
  {
    name: 'unrecorded-run',
    bug: 'a job succeeds although its run was not recorded',
    edits: [
      {
        file: `${client}/nestjs/locked-calls.ts`,
        before: 'if (!(isInterruption(error) || isStoreFull(error)) || this.serving.isEnded) {',
        after: 'return result; if (false) {',
      },
    ],
    check: 'once-per',
  },
];
