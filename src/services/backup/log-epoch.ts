import type { RaftService, ReadLevel } from '../../consensus/raft.service.js';
import type { KeyValueStore } from '../../state-machine/index.js';
import { stateLagMsMax } from '../lease/expiry-schedule.js';

interface Node {
  readonly raft: Pick<RaftService, 'leaderTime'>;
  readonly store: Pick<KeyValueStore, 'peek'>;
}

/**
 * What a backup adds to an expiry in log time to get Unix time; 0 if that is unknown. An estimate errs on the early side, so that no key
 * gains time.
 *
 * @param consistency - Of the read that has just ended.
 */
export function logEpochMs({ raft, store }: Node, consistency: ReadLevel, nowMs: number): number {
  const { timeMs, keyspace } = store.peek();
  const epochMs = nowMs - Math.max(timeMs, raft.leaderTime?.logMs ?? timeMs + stateLagMsMax);
  // A stale state can have any age, which only the offset that its leader has recorded reveals.
  return consistency === 'stale' ? Math.min(epochMs, keyspace.history.epochMs ?? 0) : epochMs;
}
