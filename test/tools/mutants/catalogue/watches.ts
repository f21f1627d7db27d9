import type { Mutant } from '../mutant.js';
import { bySimulator, byTest } from '../mutant.js';

const hub = 'src/services/watch/hub/hub.ts';
const stream = 'src/services/watch/hub/stream.ts';

/** For moments that are too short, or too rare, for the runs of a cluster. */
const byHubSpec = [byTest('test/integration/watch/hub.spec.ts', 'whatever happens to its connection (seed 3)')];

/** Bugs in what those get who follow the changes. */
export const watchMutants: readonly Mutant[] = [
  {
    id: 'M60',
    bug: 'A sign of progress overtakes changes that are still to be sent.',
    edits: [
      {
        file: hub,
        before: '      if (this.busy.has(stream)) {\n        continue;\n      }\n      const due',
        after: '      const due',
      },
    ],
    killers: byHubSpec,
  },
  {
    id: 'M61',
    bug: 'A reader goes on in the history that the store had before a snapshot was installed.',
    edits: [
      {
        file: stream,
        before: '  batch: Batch | null = null;\n',
        after:
          "  batch: Batch | null = null;\n  private past: ReturnType<FollowedStore['read']>['keyspace']['historyReader'] | null = null;\n",
      },
      {
        file: stream,
        before:
          'changes: store.read().keyspace.historyReader.changesAfter(this.position.revision, this.position.skipped)',
        after:
          'changes: (this.past ??= store.read().keyspace.historyReader).changesAfter(this.position.revision, this.position.skipped)',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M62',
    bug: 'A reader goes on though the history has just dropped its next revision.',
    edits: [
      {
        file: stream,
        before: 'if (this.position.revision < store.read().keyspace.oldestRevision) {',
        after: 'if (this.position.revision + 1 < store.read().keyspace.oldestRevision) {',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M63',
    bug: 'The history drops a deletion together with the revision before it.',
    edits: [
      {
        file: 'src/state-machine/keyspace/history/change-memory.ts',
        before: 'this.oldestRevision() === revision);',
        after:
          '(this.oldestRevision() === revision || this.slabs[0]?.bytes[this.firstOffset + headBytes + 16] === 3));',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M64',
    bug: 'A reader that is ahead of the node gets old changes again.',
    edits: [
      {
        file: hub,
        before: 'if (stream.position.latest > store.revision()) {',
        after: 'if (stream.position.latest === Infinity) {',
      },
    ],
    killers: byHubSpec,
  },
  {
    id: 'M65',
    bug: 'Present keys have an id before all of them were sent.',
    edits: [
      {
        file: 'src/http/routes/watch/event-writer.ts',
        before: 'this.writeRevision(revision, { hasMore: true, bytes: this.changes.size });',
        after: 'this.writeRevision(revision, { hasMore: false, bytes: this.changes.size });',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M66',
    bug: 'A slow reader loses the end of a revision of which it got parts together with others.',
    edits: [{ file: stream, before: '    fork.writer.reopen(this.writer.openRevision);\n', after: '' }],
    killers: bySimulator,
  },
];
