import type { Mutant } from '../mutant.js';
import { bySimulator } from '../mutant.js';

const leaderLog = 'src/raft/replication/leader-log.ts';
const transitions = 'src/raft/election/transitions.ts';

/** Bugs in when leases end, in who gets a lock, and in whose writes count. */
export const leaseMutants: readonly Mutant[] = [
  {
    id: 'M67',
    bug: 'Leases end by the clock of the node, not by the time in the log.',
    edits: [
      {
        file: 'src/state-machine/leases/leases.ts',
        before: 'boolean => endsMs <= mutation.timeMs;',
        after: 'boolean => endsMs <= Date.now();',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M68',
    bug: 'Leases get their time again with each new leader.',
    edits: [
      {
        file: transitions,
        before: 'timeMs: state.lastEntryTimeMs }',
        after: 'timeMs: state.lastEntryTimeMs - 8000 }',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M69',
    bug: 'A request that does not wait any more gets the lock.',
    edits: [
      {
        file: 'src/state-machine/locks/waiters.ts',
        before: "earlier: [], phase: 'left', renewedMs",
        after: 'earlier: [], renewedMs',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M70',
    bug: 'A request wins whose lease ended while it waited.',
    edits: [
      {
        file: 'src/state-machine/locks/holders.ts',
        before: '    if (ttlMs === 0 && !isAlive) {\n      return false;\n    }\n',
        after: '',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M71',
    bug: 'The time without a leader counts, so that an election ends leases which live longer.',
    edits: [
      {
        file: transitions,
        before: 'state.leaderClock = { tick: state.now,',
        after: 'state.leaderClock = { tick: state.leaderHeardTick ?? state.now,',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M72',
    bug: 'Time counts in which the leader heard no quorum, and no keepalive.',
    edits: [
      {
        file: leaderLog,
        before: 'if (ticks > electionTimeoutTicks || !hearsQuorum(state)) {',
        after: 'if (ticks > electionTimeoutTicks && !hearsQuorum(state)) {',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M73',
    bug: 'A former holder can write as long as nobody else has the lock.',
    edits: [
      {
        file: 'src/state-machine/locks/locks.ts',
        before: 'return this.holders.find(lock)?.fence === fence;',
        after: 'return (this.holders.find(lock)?.fence ?? fence) === fence;',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M74',
    bug: 'A node that has its state from a snapshot does not know who holds locks.',
    edits: [
      {
        file: 'src/state-machine/keyspace/records/versioned-map.ts',
        before:
          '    this.trackExtra(form, slot, record.extra);\n' +
          '    this.slots.set(slot, this.memory.addRead(record, { slot, hash, stamp }));\n',
        after: '    this.slots.set(slot, this.memory.addRead(record, { slot, hash, stamp }));\n',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M75',
    bug: 'A request that says that it still waits comes behind the others.',
    edits: [
      {
        file: 'src/state-machine/locks/wait-queue.ts',
        before: '  set(waiter: Waiter): void {\n',
        after: '  set(waiter: Waiter): void {\n    this.delete(waiter);\n',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M76',
    bug: 'The leader notes the time only when something ends, and the next one begins where nobody knows.',
    edits: [
      {
        file: 'src/services/lease/expiry-schedule.ts',
        before: '(nextExpiryMs <= logMs || logMs - timeMs >= advanceIntervalMs)',
        after: 'nextExpiryMs <= logMs',
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M81',
    bug: 'An attempt delivers a grant that a later attempt of its request can withdraw.',
    edits: [
      {
        file: 'src/services/lock/waiting-requests.ts',
        before: 'isGranted && queueEntry?.attemptId === asker && nowMs() - sinceMs <= ttlMs * grantAgeFractionMax',
        after: 'isGranted && nowMs() >= sinceMs',
      },
    ],
    killers: bySimulator,
  },
];
