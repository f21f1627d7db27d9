import type { Defect } from './defects.js';

export const serverDefects: readonly Defect[] = [
  {
    name: 'first-condition',
    bug: 'a transaction evaluates only its first condition',
    edits: [
      {
        file: 'src/state-machine/kv/conditions.ts',
        before: 'transaction.if.every(',
        after: 'transaction.if.slice(0, 1).every(',
      },
    ],
    check: 'transaction',
    workload: 'transfers',
    faults: ['outage'],
  },
  {
    name: 'ignored-fence',
    bug: 'a write under a lock takes effect with any fence',
    edits: [
      {
        file: 'src/state-machine/locks/locks.ts',
        before: 'return this.holders.find(lock)?.fence === fence;',
        after: 'return fence > 0;',
      },
    ],
    check: 'fencing',
    workload: 'transfers',
    faults: ['stop'],
  },
  {
    name: 'early-lease-end',
    bug: 'a lease ends after half of its TTL',
    edits: [
      {
        file: 'src/state-machine/leases/lease-table.ts',
        before: 'lease.endsMs <= nowMs ?',
        after: 'lease.endsMs - lease.ttlMs / 2 <= nowMs ?',
      },
    ],
    check: 'lifetime',
    workload: 'transfers',
    faults: ['kill'],
  },
  {
    name: 'late-lease-end',
    bug: 'a renewed lease ends five seconds late',
    edits: [
      {
        file: 'src/state-machine/leases/leases.ts',
        before: 'endsMs: timeMs + lease.ttlMs',
        after: 'endsMs: timeMs + lease.ttlMs + 5000',
      },
    ],
    check: 'lifetime',
    workload: 'transfers',
    faults: ['kill'],
  },
  {
    name: 'local-reads',
    bug: 'a leader serves consistent reads without confirming that it still leads',
    edits: [
      {
        file: 'src/raft/replication/serve-reads.ts',
        before: 'if (isAlone || isConfirmed) {',
        after: 'if (state.isLeader) {',
      },
    ],
    check: 'linearizability',
    workload: 'transfers',
    faults: ['splitNodes'],
  },
  {
    name: 'plain-reads',
    bug: 'a read without a level is served by a deposed leader',
    edits: [{ file: 'src/http/routes/shared/read-options.ts', before: "?? 'consistent')", after: "?? 'default')" }],
    check: 'linearizability',
    workload: 'single',
    faults: ['rejectNode'],
  },
  {
    name: 'lower-level',
    bug: 'a new cluster stays one feature level below the highest',
    edits: [
      {
        file: 'src/cluster/bootstrap/first-commands.ts',
        before: 'level: levelMax, revisionBump: 0',
        after: 'level: levelMax - 1, revisionBump: 0',
      },
    ],
    check: 'level',
    workload: 'single',
    faults: ['crashNode'],
  },
  {
    name: 'unsynced-leader',
    bug: 'a leader counts its own entries before they are on its disk',
    edits: [
      { file: 'src/raft/replication/commit.ts', before: 'state.log.writes.durableIndex', after: 'state.log.lastIndex' },
    ],
    check: 'durability',
    workload: 'single',
    faults: ['slowDisk'],
  },
  {
    name: 'skipped-snapshot',
    bug: 'a follower keeps its old state when it installs a snapshot',
    edits: [{ file: 'src/consensus/contract/applier.ts', before: 'restore.finish();', after: '' }],
    check: 'replicas',
    workload: 'bursts',
    faults: ['scale', 'replaceNode'],
  },
  {
    name: 'open-reads',
    bug: 'every token may read every key',
    edits: [
      {
        file: 'src/state-machine/auth/auth.ts',
        before: 'rules.allows(need) ||',
        after: "rules.allows(need) || need.access === 'read' ||",
      },
    ],
    check: 'permissions',
    workload: 'bursts',
    faults: ['narrowToken'],
  },
  {
    name: 'unchecked-renewals',
    bug: 'a holder keeps its lock after it has lost the permission',
    edits: [{ file: 'src/state-machine/auth/auth.ts', before: 'before !== now', after: 'false' }],
    check: 'permissions',
    workload: 'single',
    faults: ['narrowToken'],
  },
  {
    name: 'unchecked-lock-retry',
    bug: 'a retried lock request prolongs a lease that its caller may not renew',
    edits: [
      { file: 'src/state-machine/locks/locks.ts', before: 'auth.renewalRefusal(mutation.actor, lease)', after: 'null' },
    ],
    check: 'permissions',
    workload: 'transfers',
    faults: ['narrowToken'],
  },
  {
    name: 'forgotten-increment',
    bug: 'a retried increment counts again',
    edits: [
      {
        file: 'src/state-machine/apply/remembered-result.ts',
        before: 'incremented: true',
        after: 'incremented: false',
      },
    ],
    check: 'counter',
    workload: 'counters',
    faults: ['outage', 'cutConnections'],
  },
  {
    name: 'forgotten-bound',
    bug: 'a late attempt of an increment succeeds after another was refused at a bound',
    edits: [
      { file: 'src/state-machine/apply/remembered-result.ts', before: 'outOfRange: true', after: 'outOfRange: false' },
    ],
    check: 'counter',
    workload: 'counters',
    faults: ['outage', 'freezeNode', 'lateBytes'],
  },
  {
    name: 'skipped-changes',
    bug: 'a watch that resumes gets only new changes',
    edits: [
      {
        file: 'src/services/watch/hub/hub.ts',
        before: 'new Position(begin.revision)',
        after: 'new Position(Math.max(begin.revision, this.front.revision))',
      },
    ],
    check: 'watch-order',
    workload: 'single',
    faults: ['outage'],
  },
  {
    name: 'cached-token',
    bug: 'a node keeps accepting a token that it has once seen',
    edits: [
      {
        file: 'src/state-machine/auth/token-table.ts',
        before: 'const token = this.byId.get(actorId);',
        after:
          'const token = (TokenTable[`seen ${actorId}`] = this.byId.get(actorId) ?? TokenTable[`seen ${actorId}`]);',
      },
      {
        file: 'src/services/auth/access.ts',
        before: 'token = tokens.find(client.tokenId)',
        after: 'token = tokens.findActor(client.tokenId)',
      },
      {
        file: 'src/services/auth/identify-client.ts',
        before: 'tokens.find(credentials.id)',
        after: 'tokens.findActor(credentials.id)',
      },
    ],
    check: 'permissions',
    workload: 'single',
    faults: ['lateToken'],
  },
  {
    name: 'unpurged-snapshot',
    bug: 'a node that learns of an erase from a snapshot keeps its earlier snapshots',
    edits: [
      {
        file: 'src/consensus/snapshots/snapshotter.ts',
        before: 'this.purgePoint.update(this.isTaking);',
        after:
          'if (this.core.state.log.firstIndex <= this.purgePoint.wanted || this.purgePoint.next !== null) this.purgePoint.update(this.isTaking);',
      },
    ],
    check: 'erasure',
    workload: 'mixed',
    faults: ['erase', 'crashNode'],
  },
  {
    name: 'hidden-value',
    bug: 'an erase makes the earlier values unreadable, but leaves their bytes in the history',
    edits: [
      {
        file: 'src/state-machine/keyspace/history/history.ts',
        before: 'this.zeroValues(this.known(newest),',
        after: 'this.zeroValues(0,',
      },
    ],
    check: 'erasure',
    workload: 'erasures',
    faults: ['erase', 'cutConnections'],
  },
  {
    name: 'erased-neighbor',
    bug: 'an erase also takes the past of the keys that begin with the erased one',
    edits: [
      {
        file: 'src/state-machine/keyspace/history/erased-keys.ts',
        before: 'covers(erased.key)',
        after: '(covers(erased.key) || covers(`${erased.key}0`))',
      },
    ],
    check: 'retention',
    workload: 'erasures',
    faults: ['erase', 'stallNode'],
  },
  {
    name: 'total-after-restore',
    bug: 'a restore leaves the prefixes with a limit uncounted',
    edits: [
      {
        file: 'src/state-machine/keyspace/records/versioned-map.ts',
        before: 'total.keys += keys;',
        after: '',
      },
    ],
    check: 'totals',
    workload: 'mixed',
    faults: ['restore', 'fillStore'],
  },
];
