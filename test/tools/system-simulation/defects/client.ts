import type { Defect } from './defects.js';

const client = 'packages/client/src';
const attempts = `${client}/requests/attempts`;
const batching = `${client}/requests/batching`;

export const clientDefects: readonly Defect[] = [
  {
    name: 'refused-branch-is-final',
    bug: 'a transaction denies its effect after a refusal that holds only for one of its branches',
    edits: [
      {
        file: `${client}/requests/routes.ts`,
        before: "'NOT_AN_INTEGER', 'LOCK_LOST'",
        after: "'NOT_AN_INTEGER', 'LOCK_LOST', 'LEASE_NOT_FOUND'",
      },
    ],
    check: 'outcome',
    workload: 'transfers',
    faults: ['outage', 'freezeNode', 'lateBytes'],
  },
  {
    name: 'silent-release',
    bug: 'a lock is released without aborting its signal',
    edits: [
      {
        file: `${client}/locking/lock.ts`,
        before: "working.endWith(() => lostError('The lock was released, because its work has ended.'));",
        after: '',
      },
    ],
    check: 'exclusion',
    workload: 'single',
    faults: ['close'],
  },
  {
    name: 'buffered-events',
    bug: 'a watch delivers buffered events after an abort',
    edits: [
      {
        file: `${client}/requests/response-stream.ts`,
        before: 'scope.throwIfAborted();\n        yield item;',
        after: 'yield item;',
      },
      {
        file: `${client}/watching/open-watch.ts`,
        before: 'scope.throwIfAborted();\n      if (isWanted(value))',
        after: 'if (isWanted(value))',
      },
    ],
    check: 'delivery',
    workload: 'single',
    faults: ['close'],
  },
  {
    name: 'denied-write',
    bug: 'a write that the loss of its lock interrupts claims not to have happened',
    edits: [
      {
        file: `${attempts}/attempt-loop.ts`,
        before: 'throw abortOutcomeOf(signal.reason, verdicts);',
        after: 'throw signal.reason;',
      },
    ],
    check: 'outcome',
    workload: 'single',
    faults: ['outage'],
  },
  {
    name: 'late-write',
    bug: 'an abandoned attempt has no expiry, and outlives its idempotency record',
    edits: [
      {
        file: `${attempts}/request-of.ts`,
        before: 'idempotencyKey, [expiryHeader]: expiry }',
        after: 'idempotencyKey }',
      },
    ],
    check: 'at-most-once',
  },
  {
    name: 'moved-expiry',
    bug: 'the expiry moves after an attempt with an unknown outcome',
    edits: [{ file: `${attempts}/expiry.ts`, before: "happened !== 'no' &&", after: 'false &&' }],
    check: 'one-cluster',
    workload: 'single',
    faults: ['rebuild'],
  },
  {
    name: 'distant-expiry',
    bug: 'a write expires with its idempotency record instead of its call',
    edits: [{ file: `${attempts}/expiry.ts`, before: 'endMs - sentMs, ', after: '' }],
    check: 'expiry',
    workload: 'bursts',
    faults: ['outage'],
  },
  {
    name: 'foreign-revision',
    bug: 'a copy resumes at its revision in a rebuilt cluster',
    edits: [{ file: `${client}/watching/watch.ts`, before: 'isOther && cursor !== null', after: 'false' }],
    check: 'copy',
    workload: 'single',
    faults: ['rebuild'],
  },
  {
    name: 'unconfirmed-holder',
    bug: 'a renewal does not notice that the lock has another holder',
    edits: [{ file: `${client}/locking/lock-request.ts`, before: 'body.fence !== fence', after: 'false' }],
    check: 'removal',
    workload: 'single',
    faults: ['removeLock'],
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
    workload: 'single',
    faults: ['outage'],
  },
  {
    name: 'leaked-timer',
    bug: 'the timer of a watch outlives its connection',
    edits: [
      {
        file: `${client}/requests/response-stream.ts`,
        before: 'this.cancelTimer = scope.setTimer(() => {',
        after: 'this.cancelTimer = scope.runtime.setTimer(() => {',
      },
    ],
    check: 'cleanup',
    workload: 'single',
    faults: ['close'],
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
    workload: 'mixed',
    faults: ['cutConnections'],
  },
  {
    name: 'alone-after-doubt',
    bug: 'calls are sent alone after their batch may have taken effect',
    edits: [
      { file: `${batching}/batch.ts`, before: 'if (isRefused && hasTime)', after: 'if (hasTime)' },
      {
        file: `${attempts}/retries.ts`,
        before: " && this.verdicts.every(({ happened }) => happened === 'no')",
        after: '',
      },
    ],
    check: 'at-most-once',
    workload: 'bursts',
    faults: ['outage'],
  },
  {
    name: 'unskipped-call',
    bug: 'the retry of a batch carries out an aborted call',
    edits: [{ file: `${batching}/batch.ts`, before: 'call.path + skip', after: 'call.path' }],
    check: 'abort',
    workload: 'bursts',
    faults: ['outage'],
  },
  {
    name: 'fresh-batch-key',
    bug: 'the retry of a batch has a new idempotency key',
    edits: [
      {
        file: `${batching}/batch.ts`,
        before: 'body: this.body }',
        after: 'body: this.body, idempotencyKey: call.idempotencyKey && this.options.channel.newIdempotencyKey() }',
      },
    ],
    check: 'at-most-once',
    workload: 'bursts',
    faults: ['outage'],
  },
  {
    name: 'late-joiner',
    bug: 'a call joins a batch that was sent',
    edits: [
      { file: `${batching}/batch.ts`, before: 'this.isOpen &&', after: '' },
      { file: `${batching}/batch.ts`, before: '<= joiningMsMax', after: '< Infinity' },
    ],
    check: 'timeout',
    workload: 'bursts',
    faults: ['outage'],
  },
  {
    name: 'shared-read',
    bug: 'a read takes the result of an earlier one that is on its way',
    edits: [
      {
        file: `${batching}/combiner.ts`,
        before: 'return group.open.add(parts);',
        after:
          "const reads = (group.reads ??= new Map()); if (call.method === 'GET' && reads.has(call.path)) return reads.get(call.path); const result = group.open.add(parts); reads.set(call.path, result); result.catch(() => {}).then(() => reads.delete(call.path)); return result;",
      },
    ],
    check: 'linearizability',
    workload: 'bursts',
    faults: ['slowResponses'],
  },
  {
    name: 'cached-read',
    bug: 'a default read takes the result of one that began up to ten seconds earlier',
    edits: [
      {
        file: `${batching}/combiner.ts`,
        before: 'return group.open.add(parts);',
        after:
          "const result = group.open.add(parts); if (operation.level !== 'default') return result; const reads = (this.reads ??= new Map()); const key = `${Math.floor(this.channel.scope.runtime.nowMs() / 10000)} ${call.path}`; return result.then((body) => (reads.has(key) ? reads : reads.set(key, body)).get(key));",
      },
    ],
    check: 'freshness',
    workload: 'bursts',
    faults: ['slowResponses'],
  },
  {
    name: 'denied-batched-write',
    bug: 'a batched write that the loss of its lock interrupts claims not to have happened',
    edits: [{ file: `${batching}/batch.ts`, before: 'return mayHaveHappened;', after: 'return false;' }],
    check: 'outcome',
    workload: 'bursts',
    faults: ['slowResponses'],
  },
  {
    name: 'forbidden-batch',
    bug: 'a forbidden batch denies the effect of an earlier attempt',
    edits: [{ file: `${batching}/batch.ts`, before: 'attempt.deadline.isUncertain &&', after: 'false &&' }],
    check: 'outcome',
    workload: 'bursts',
    faults: ['narrowToken'],
  },
  {
    name: 'restarted-timeout',
    bug: 'the timeout of a call begins anew when it is sent alone',
    edits: [{ file: `${batching}/batched-call.ts`, before: '{ ...call, startedMs }', after: 'call' }],
    check: 'timeout',
    workload: 'bursts',
    faults: ['slowResponses', 'outage'],
  },
  {
    name: 'unchecked-lock',
    bug: 'a batch is sent after a suspension without a look at the clocks of its locks',
    edits: [{ file: `${batching}/batch.ts`, before: 'call.checkSignal();', after: '' }],
    check: 'abort',
    workload: 'bursts',
    faults: ['cutConnections'],
  },
  {
    name: 'imitated-ttl',
    bug: 'an update sends the remaining TTL that it has read',
    edits: [
      {
        file: `${client}/updating/updates.ts`,
        before: '{ keepTtl: true }',
        after: 'item.lease ? { keepTtl: true } : { ttl: `${Math.max(1000, item.remainingMs)}ms` }',
      },
    ],
    check: 'update',
    workload: 'services',
    faults: ['close'],
  },
  {
    name: 'dropped-lease',
    bug: 'an update detaches a key from its lease',
    edits: [
      {
        file: `${client}/updating/updates.ts`,
        before: '(item.lease ?? item.remainingMs)',
        after: 'item.remainingMs',
      },
    ],
    check: 'update',
    workload: 'services',
    faults: ['close'],
  },
  {
    name: 'overtaking-write',
    bug: 'a write does not wait for earlier ones to its key',
    edits: [{ file: `${client}/requests/ordering/write-order.ts`, before: 'targets === undefined', after: 'true' }],
    check: 'write-order',
    workload: 'services',
    faults: ['close'],
  },
  {
    name: 'final-late-token',
    bug: 'a token that is renewed late ends an election',
    edits: [
      {
        file: `${client}/lifetime/background-loop.ts`,
        before: 'this.options.hasChangingToken === true',
        after: 'false',
      },
    ],
    check: 'recovery',
    workload: 'services',
    faults: ['lateToken'],
  },
  {
    name: 'dead-discovery',
    bug: 'a token that is renewed late ends a list of instances',
    edits: [
      {
        file: `${client}/lifetime/background-loop.ts`,
        before: 'needsOperator && !persists',
        after: "(needsOperator && !persists) || (this.options.kind === 'copy' && hasCode(error, 'UNAUTHENTICATED'))",
      },
    ],
    check: 'recovery',
    workload: 'services',
    faults: ['lateToken'],
  },
  {
    name: 'abandoned-renewal',
    bug: 'a renewal is abandoned when its response is slow',
    edits: [{ file: `${client}/requests/requester.ts`, before: 'timeoutMs * overdueRenewalsMax', after: '0' }],
    check: 'renewal',
    workload: 'services',
    faults: ['slowResponses'],
  },
  {
    name: 'unclaimed-key',
    bug: 'a registration leaves its key without a lease after a plain put',
    edits: [
      {
        file: `${client}/registry/registration.ts`,
        before: 'item?.lease === undefined ||',
        after: 'item === undefined ||',
      },
    ],
    check: 'registration',
    workload: 'services',
    faults: ['editInstance'],
  },
  {
    name: 'emptied-discovery',
    bug: 'a list drops the instances that expired during its outage',
    edits: [
      { file: `${client}/watching/cached-keys.ts`, before: 'this.events?.filter(event) ?? event', after: 'event' },
    ],
    check: 'discovery',
    workload: 'services',
    faults: ['loseStore', 'close'],
  },
  {
    name: 'unchecked-configuration',
    bug: 'a configuration takes a write that its schema refuses',
    edits: [
      { file: `${client}/nestjs/config/valid-keys.ts`, before: 'candidate), options)', after: 'candidate), {})' },
    ],
    check: 'configuration',
    workload: 'services',
    faults: ['close'],
  },
];
