import type { Defect } from './defects.js';

export const shutdownDefects: readonly Defect[] = [
  {
    name: 'revived-node',
    bug: 'a node that is stopped during its bootstrap returns to running',
    edits: [
      {
        file: 'src/platform/lifecycle/node-lifecycle.ts',
        before: 'this.signal.throwIfAborted();\n    this.transition(phase);',
        after: 'this.currentPhase = phase;',
      },
    ],
    check: 'shutdown',
    stop: 'bootstrapAlone',
  },
  {
    name: 'endless-tasks',
    bug: 'periodic tasks keep their timers after a stop',
    edits: [{ file: 'src/platform/lifecycle/task-runner.ts', before: 'clearInterval(timer);', after: '' }],
    check: 'shutdown',
    stop: 'resume',
  },
  {
    name: 'endless-join',
    bug: 'a stopped node keeps its request to join open',
    edits: [
      {
        file: 'src/cluster/cluster-startup.ts',
        before: 'lifecycle.createSignal()',
        after: 'new AbortController().signal',
      },
    ],
    check: 'shutdown',
    stop: 'join',
  },
];
