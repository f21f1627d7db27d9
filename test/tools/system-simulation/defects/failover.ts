import type { Defect } from './defects.js';

const progress = { check: 'progress', workload: 'failover' } as const;

export const failoverDefects: readonly Defect[] = [
  {
    name: 'unnoticed-lag',
    bug: 'a node whose disk hangs keeps its watches open',
    edits: [{ file: 'src/services/health/lag-monitor.ts', before: "this.fallBehind('TIMEOUT');", after: '' }],
    ...progress,
    faults: ['hangDisk'],
  },
  {
    name: 'patient-call',
    bug: 'a call waits for a frozen node until its attempt times out',
    edits: [
      { file: 'packages/client/src/requests/requester.ts', before: 'options.failsOverEarly ?', after: 'false ?' },
    ],
    ...progress,
    faults: ['freezeNode'],
  },
  {
    name: 'patient-watch',
    bug: 'a watch waits 40 seconds for a frozen node',
    edits: [{ file: 'packages/client/src/watching/connection.ts', before: '; ${heartbeatParameter}', after: '' }],
    ...progress,
    faults: ['freezeNode'],
  },
  {
    name: 'stranded-waiter',
    bug: 'a lock waiter stays at a node that has lost its peers',
    edits: [
      { file: 'src/services/lock/lock-waits.ts', before: 'this.interruptions += 1;', after: 'return;' },
      // Either the node or the client would end the wait.
      {
        file: 'packages/client/src/requests/kinds.ts',
        before: "lockWait: { lane: 'streams', ifLost: 'replace'",
        after: "lockWait: { lane: 'streams', ifLost: 'wait'",
      },
    ],
    ...progress,
    faults: ['splitNodes'],
  },
  {
    name: 'postponed-expiry',
    bug: 'a leader that stalls again and again expires no keys',
    edits: [{ file: 'src/services/lease/expiry-schedule.ts', before: '!this.isWaiting && ', after: '' }],
    ...progress,
    faults: ['stallNode'],
  },
];
