import type { HttpRequest } from '../transport/transport.js';
import type { Lane } from './pools/lanes.js';

/** How the calls of one kind are queued, limited and repeated. */
export interface Rules {
  readonly lane: Lane;
  /**
   * What happens to an attempt that is probably lost (ADR 37).
   *
   * - `race`: it stays open, and a copy races it.
   * - `replace`: it is aborted and repeated.
   * - `wait`: it runs until its time limit.
   */
  readonly ifLost: 'race' | 'replace' | 'wait';
  /** Selects its connection. */
  readonly purpose?: HttpRequest['purpose'];
  /** Behind one address, an overdue attempt counts as lost even if nothing is known to have failed. */
  readonly isUrgent?: true;
  /** It changes nothing, whatever its method is. */
  readonly isRead?: true;
  /** It may take effect twice, so it is retried without an idempotency key. */
  readonly isIdempotent?: true;
  /** Its caller has an alternative, so a refusal ends the call instead of being retried. */
  readonly isOptional?: true;
  /** A lease depends on it. It gets a copy whenever it is overdue, avoids new connections, and ends with any refusal. */
  readonly isVital?: true;
  /** Its expiry must name the current members or leader, which only a rejection tells. */
  readonly needsFreshExpiry?: true;
  /** `onAttempt` is not called for it. */
  readonly isUnreported?: true;
  /** The program cannot raise its timeout, so the time in a queue that keeps moving does not count. */
  readonly waitsWhenQueued?: true;
  /** Shortens the client's `attemptMs`. */
  readonly attemptMs?: number;
}

const table = {
  read: { lane: 'calls', ifLost: 'race', isRead: true },
  /** A read with `minRevision` or `revision`, or such a batch that has an idempotency key. */
  waitingRead: { lane: 'waitingReads', ifLost: 'race' },
  /** A `request()` of a batch with `min-revision` and without an idempotency key. It may contain writes. */
  waitingBatch: { lane: 'waitingReads', ifLost: 'wait' },
  healthCheck: { lane: 'probes', ifLost: 'race' },
  write: { lane: 'calls', ifLost: 'race' },
  /** A write without an idempotency key, whose copy would take effect too. */
  command: { lane: 'calls', ifLost: 'wait' },
  /** A change of the members or the leader. Nodes keep no idempotency record of it. */
  clusterChange: { lane: 'calls', ifLost: 'wait', needsFreshExpiry: true },
  /** An attempt of a long write that only asks for the log time. */
  timeRequest: { lane: 'calls', ifLost: 'race', isRead: true },

  readBatch: { lane: 'readBatches', ifLost: 'race', isOptional: true, isRead: true },
  writeBatch: { lane: 'writeBatches', ifLost: 'race', isOptional: true },
  /** It may wait among the bulk writes of a node, and must not take the connection of a small batch. */
  largeBatch: { lane: 'calls', ifLost: 'race', isOptional: true },
  /** The retry of a refused batch, with all its writes skipped. */
  batchWithdrawal: { lane: 'writeBatches', ifLost: 'race' },
  /** An empty batch, which shows whether batches reach the cluster. */
  batchProbe: { lane: 'probes', ifLost: 'race', isOptional: true, isUnreported: true },

  lease: { lane: 'calls', ifLost: 'race', purpose: 'grant' },
  /** A request for a lock that does not wait. */
  lock: { lane: 'locks', ifLost: 'race', purpose: 'grant', waitsWhenQueued: true },
  /** A copy would take a second waiter's slot for as long as the wait lasts. */
  lockWait: { lane: 'streams', ifLost: 'replace' },
  /** Reads the holder of a lock, to find out whether a silent wait should have ended. */
  holderCheck: { lane: 'locks', ifLost: 'race', isUnreported: true, waitsWhenQueued: true },
  /** A keepalive that a caller awaits, or the read that confirms the holder after it. */
  keepAlive: { lane: 'renewals', ifLost: 'race', purpose: 'renewal', isIdempotent: true },
  /** The same in the background. `Requester.runRenewal` holds its place in the lane `renewals`. */
  renewal: { lane: 'streams', ifLost: 'race', purpose: 'renewal', isIdempotent: true, isVital: true },
  release: { lane: 'releases', ifLost: 'race', waitsWhenQueued: true },
  /** A shutdown has only a few seconds, which one silent node must not use up. */
  shutdownRelease: { lane: 'releases', ifLost: 'race', waitsWhenQueued: true, attemptMs: 1500 },

  watch: { lane: 'streams', ifLost: 'race', isUrgent: true },
  /** A `request()` that waits at the node, so its silence is expected. */
  longPoll: { lane: 'streams', ifLost: 'wait' },
  /** A long poll that can be repeated without missing a change, because it has a cursor. */
  resumablePoll: { lane: 'streams', ifLost: 'replace' },
  download: { lane: 'streams', ifLost: 'race' },
  /** A restore. A copy would discard what the node has staged, so `Upload` supervises it instead. */
  upload: { lane: 'streams', ifLost: 'wait' },
} as const satisfies Readonly<Record<string, Rules>>;

export type Kind = keyof typeof table;

export function rulesOf({ kind }: { readonly kind: Kind }): Rules {
  return table[kind];
}
