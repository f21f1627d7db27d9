import type { Defect } from './defects.js';

export const clusterDefects: readonly Defect[] = [
  {
    name: 'hasty-bootstrap',
    bug: 'a majority of empty nodes bootstraps without waiting for the others',
    edits: [
      { file: 'src/cluster/bootstrap/bootstrap-step.ts', before: 'count < expect', after: 'count <= expect / 2' },
      { file: 'src/cluster/bootstrap/bootstrap-step.ts', before: 'reports.length < addressCount', after: 'false' },
    ],
    check: 'single-cluster',
    workload: 'single',
    faults: ['loseQuorum', 'isolateNode'],
  },
  {
    name: 'second-cluster',
    bug: 'a first node that has lost its disk serves its new cluster although the former one calls it',
    edits: [{ file: 'src/consensus/enrollment.ts', before: 'void guard.judge(greeting);', after: 'void guard;' }],
    check: 'convergence',
    workload: 'single',
    faults: ['wipeFirstNode'],
  },
  {
    name: 'lost-tail',
    bug: 'a node whose log has lost its latest entries starts and votes',
    edits: [{ file: 'src/storage/sql/log-reach.ts', before: 'endInTerm(found) < endInTerm(earlier)', after: 'false' }],
    check: 'durability',
    workload: 'single',
    faults: ['loseTail'],
  },
  {
    name: 'reused-ticket',
    bug: 'a recovery ticket applies although the cluster has had a leader since',
    edits: [
      {
        file: 'src/cluster/recovery/recovery-ticket.ts',
        before: 'view.lastTerm !== lastTerm || view.lastIndex !== lastIndex',
        after: 'false',
      },
    ],
    check: 'single-cluster',
    workload: 'single',
    faults: ['staleTicket'],
  },
  {
    name: 'shortest-survivor',
    bug: 'a recovery continues from the survivor with the shortest log',
    edits: [
      {
        file: 'src/cluster/recovery/survivors.ts',
        before: 'b.lastIndex - a.lastIndex',
        after: 'a.lastIndex - b.lastIndex',
      },
    ],
    check: 'durability',
    workload: 'single',
    faults: ['loseQuorum'],
  },
  {
    name: 'last-voters-removed',
    bug: 'the leader removes a dead voter although too few remain',
    edits: [
      { file: 'src/cluster/removal/dead-members.ts', before: '.length > votersMin', after: '.length >= votersMin' },
    ],
    check: 'membership',
    workload: 'single',
    faults: ['crashNode'],
  },
  {
    name: 'unnoticed-recovery',
    bug: 'a node with data of the former epoch never learns that it was left behind',
    edits: [{ file: 'src/cluster/removal/exclusion.ts', before: "? 'leftBehind' : null", after: '? null : null' }],
    check: 'convergence',
    workload: 'single',
    faults: ['loseQuorum'],
  },
];
