import type { Mutant } from '../mutant.js';
import { bySimulator } from '../mutant.js';

const deduplication = 'src/state-machine/apply/deduplication.ts';

/** Bugs in what clients are told, and in what is remembered of them. */
export const clientMutants: readonly Mutant[] = [
  {
    id: 'M36',
    bug: 'Remembered answers are no part of a snapshot.',
    edits: [
      {
        file: 'src/state-machine/idempotency/idempotency-table.ts',
        before: 'items: repeatable(() => byEnd.keys()), write: writeEntry, count: this.entryCount',
        after: 'items: [], write: writeEntry, count: 0',
      },
      {
        file: 'src/state-machine/state.ts',
        before: '      checksum: this.checksum(),\n',
        after: '      checksum: this.checksum(this.idempotency),\n',
      },
      {
        file: 'src/state-machine/state.ts',
        before: '  checksum(): string {\n',
        after: '  checksum(omitted?: unknown): string {\n',
      },
      {
        file: 'src/state-machine/state.ts',
        before: 'sum.add(part.checksum);',
        after: 'sum.add(part === omitted ? new Checksum().value() : part.checksum);',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M37',
    bug: 'Remembered answers expire by the clock of the node.',
    edits: [
      {
        file: deduplication,
        before: 'state.idempotency.expire(mutation.timeMs);',
        after: 'state.idempotency.expire(Date.now());',
      },
      {
        file: deduplication,
        before: 'Math.min(mutation.timeMs + idempotency.retentionMs',
        after: 'Math.min(Date.now() + idempotency.retentionMs',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M38',
    bug: 'A write that may still be applied is reported as one that was not.',
    edits: [
      {
        file: 'src/consensus/callers/pending-proposals.ts',
        before: 'new OutcomeUnknownError(`${why}',
        after: 'new NoLeaderError(`${why}',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M83',
    bug: 'An attempt that arrives after the retention is executed again, although it has expired.',
    edits: [{ file: deduplication, before: '      expiryRefusal(expiresMs, timeMs) ??\n', after: '' }],
    killers: bySimulator,
  },
  {
    id: 'M84',
    bug: 'A write without an idempotency key is executed after its expiry.',
    edits: [{ file: deduplication, before: 'return expiryRefusal(expiresMs, timeMs);', after: 'return null;' }],
    killers: bySimulator,
  },
  {
    id: 'M85',
    bug: 'An expired retry is rejected, although its result is still remembered.',
    edits: [
      {
        file: deduplication,
        before: 'if (known === undefined) {',
        after: 'if (known === undefined || timeMs >= (expiresMs ?? Infinity)) {',
      },
    ],
    killers: bySimulator,
  },
];
