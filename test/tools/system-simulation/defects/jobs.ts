import type { Defect } from './defects.js';

const jobs = 'packages/client/src/jobs';
const locking = 'packages/client/src/locking';

export const jobDefects: readonly Defect[] = [
  {
    name: 'deployment-costs-attempt',
    bug: 'a run that a shutdown interrupts counts as failed',
    edits: [{ file: `${jobs}/job-term.ts`, before: 'if (scope.isEnded) {', after: 'if (false) {' }],
    check: 'job',
    workload: 'jobs',
    faults: ['deployment'],
  },
  {
    name: 'missed-run-dropped',
    bug: 'a run that was due while no replica reached the store is not caught up',
    edits: [
      {
        file: `${jobs}/job-rules.ts`,
        before: 'const dueAt = fromMs <= nowMs ?',
        after: 'const dueAt = fromMs <= nowMs && nowMs - fromMs < 15_000 ?',
      },
    ],
    check: 'job',
    workload: 'jobs',
    faults: ['outage', 'deployment', 'stop'],
  },
  {
    name: 'outcome-not-retried',
    bug: 'a success that the store refuses for a moment is never recorded, so the run is repeated',
    edits: [{ file: `${jobs}/job-term.ts`, before: 'await loop.recover(error, retrying);', after: 'throw error;' }],
    check: 'job',
    workload: 'jobs',
    faults: ['narrowToken', 'lateToken'],
  },
  {
    name: 'half-an-emoji',
    bug: 'the record has an error message that the store refuses',
    edits: [{ file: `${jobs}/job-record.ts`, before: "given.replace(/\\p{Surrogate}/gu, '\\uFFFD')", after: 'given' }],
    check: 'job',
    workload: 'jobs',
    faults: ['deployment'],
  },
  {
    name: 'refused-record-repeated',
    bug: 'a replica keeps the lock and repeats a write that is refused for good',
    edits: [
      {
        file: `${jobs}/job-term.ts`,
        before: '!limit.allows(error)',
        after: 'error?.status === undefined || error.status === 412',
      },
    ],
    check: 'job',
    workload: 'jobs',
    faults: ['refuseRecords'],
  },
  {
    name: 'success-dropped-with-lock',
    bug: 'a replica that has given its lock up does not try to record its success',
    edits: [
      {
        file: `${jobs}/job-term.ts`,
        before: 'this.retry(() => this.write(writer, record))',
        after: 'this.retry(() => this.write(this.held, record), this.held.lost)',
      },
    ],
    check: 'job',
    workload: 'jobs',
    faults: ['outage'],
  },
  {
    name: 'permit-before-own-ticket',
    bug: 'a waiter decides by a copy that does not have its ticket yet',
    edits: [
      {
        file: `${locking}/ticket-queue.ts`,
        before: '      });\n      this.startTurns();',
        after: '});\nif (this.tickets.indexOf(ticket) < waiter.limit) start();',
      },
    ],
    check: 'semaphore',
    workload: 'semaphore',
    faults: ['deployment', 'stop'],
  },
  {
    name: 'outage-rejects-waiter',
    bug: 'a waiter whose ticket has expired fails if the outage lasts longer than a call',
    edits: [{ file: `${locking}/semaphore-call.ts`, before: 'isKnown: this.hadTicket', after: 'isKnown: false' }],
    check: 'semaphore',
    workload: 'semaphore',
    faults: ['outage'],
  },
];
