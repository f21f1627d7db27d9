import { describe, expect, it } from '@jest/globals';
import type { Entry } from '../../raft/index.js';
import { Configuration } from '../../raft/index.js';
import type { ConsensusError } from './consensus.errors.js';
import { PendingProposals } from './pending-proposals.js';

/** First byte of a command that must not wait for others. */
const urgent = 1;

interface Settled {
  value: unknown;
  code: string | null;
}

function newPending(countMax = 10): {
  pending: PendingProposals;
  ask: (deadlineMs?: number, firstByte?: number, queueUntilMs?: number) => Settled;
} {
  const pending = new PendingProposals('me.1', {
    countMax,
    bytesMax: 1000,
    isUrgent: (command) => command[0] === urgent,
    retryMs: 2000,
  });
  const ask = (deadlineMs = 100, firstByte = 0, queueUntilMs = deadlineMs): Settled => {
    const settled: Settled = { value: undefined, code: null };
    const caller = {
      resolve: (value: unknown): void => {
        settled.value = value;
      },
      reject: (error: ConsensusError): void => {
        settled.code = error.code;
      },
    };
    pending.add({ kind: 'command', data: new Uint8Array(10).fill(firstByte, 0, 1) }, caller, deadlineMs, queueUntilMs);
    return settled;
  };
  return { pending, ask };
}

function entry(index: number, term: number, sequence: number | null, origin = 'me.1'): Entry {
  const proposal = sequence === null ? null : { origin, sequence };
  return { index, term, kind: 'command', timeMs: 0, proposal, data: new Uint8Array(0) };
}

describe('PendingProposals', () => {
  it('takes urgent commands above its limit, up to another one', () => {
    const { ask } = newPending(1);
    const [first, ...others] = Array.from({ length: 1001 }, () => ask(100, urgent));
    expect([first, others.at(-1), ask()].map((settled) => settled?.code)).toEqual([null, null, 'OVERLOADED']);
    expect(ask(100, urgent).code).toBe('OVERLOADED');
  });

  it('proposes a held write again, unless it could be held past its deadline', () => {
    const { pending, ask } = newPending();
    const callers = [ask(2999), ask(3000)];
    pending.expire(1000);
    for (const { id } of pending.takeBatch().proposals) {
      pending.recordOutcome({ kind: 'refused', sequence: id.sequence, reason: 'notReady' });
    }
    expect(callers.map(({ code }) => code)).toEqual(['OVERLOADED', null]);
    expect(pending.takeBatch().proposals).toHaveLength(1);
  });

  it('gives a held write up before its time to queue ends, however long its caller waits', () => {
    const { pending, ask } = newPending();
    const caller = ask(600_000, 0, 11_000);
    let nowMs = 0;
    while (caller.code === null && nowMs < 600_000) {
      const { proposals } = pending.takeBatch();
      pending.expire((nowMs += 1000));
      pending.recordOutcome({ kind: 'refused', sequence: proposals[0]?.id.sequence ?? 0, reason: 'notReady' });
    }
    expect([caller.code, nowMs]).toEqual(['OVERLOADED', 10_000]);
  });

  it('is full from the last caller that it takes until one has its answer', () => {
    const { pending, ask } = newPending(2);
    ask();
    expect(pending.isFull).toBe(false);
    ask();
    expect(pending.isFull).toBe(true);
    expect(ask().code).toBe('OVERLOADED');
    pending.takeBatch();
    expect(pending.isFull).toBe(true);
    pending.settle(entry(1, 1, 1), 'done');
    expect(pending.isFull).toBe(false);
  });

  it('is full of bytes, with few callers', () => {
    const { pending, ask } = newPending(1000);
    for (let bytes = 0; bytes < 990; bytes += 10) {
      ask();
    }
    expect(pending.isFull).toBe(false);
    ask();
    expect(pending.isFull).toBe(true);
  });

  it('settles a proposal by its own entry, of this process alone', () => {
    const { pending, ask } = newPending();
    const settled = ask();
    const { proposals } = pending.takeBatch();
    pending.recordOutcome({ kind: 'accepted', sequence: 1, index: 5, term: 2 });
    pending.settle(entry(4, 2, 1, 'me.0'), 'of an earlier start');
    expect(settled.value).toBeUndefined();
    pending.settle(entry(5, 2, proposals[0]?.id.sequence ?? 0), 'mine');
    expect(settled).toEqual({ value: 'mine', code: null });
    expect(pending.size).toBe(0);
  });

  it('proposes a refused one again under a new number, and not one that may be in a log', () => {
    const { pending, ask } = newPending();
    ask();
    ask();
    pending.takeBatch();
    pending.recordOutcome({ kind: 'forwarded', sequence: 1, term: 2 });
    pending.recordOutcome({ kind: 'refused', sequence: 1, reason: 'notLeader' });
    pending.recordOutcome({ kind: 'accepted', sequence: 2, index: 3, term: 2 });
    pending.recordOutcome({ kind: 'refused', sequence: 2, reason: 'notLeader' });
    expect(pending.takeBatch().proposals.map(({ id }) => id.sequence)).toEqual([3]);
  });

  it('proposes again what was lost with its leader, once an entry of a later term is applied without it', () => {
    const { pending, ask } = newPending();
    const [applied, forwarded, accepted, later] = [ask(), ask(), ask(), ask()];
    pending.takeBatch();
    pending.recordOutcome({ kind: 'forwarded', sequence: 1, term: 2 });
    pending.recordOutcome({ kind: 'forwarded', sequence: 2, term: 2 });
    pending.recordOutcome({ kind: 'accepted', sequence: 3, index: 9, term: 2 });
    pending.recordOutcome({ kind: 'forwarded', sequence: 4, term: 3 });
    pending.settle(entry(8, 2, 1), 'in time');
    pending.settle(entry(9, 3, null), null);
    expect(applied.value).toBe('in time');
    expect(pending.takeBatch().proposals.map(({ id }) => id.sequence)).toEqual([5, 6]);
    // A late word about the former numbers says nothing about the new ones.
    pending.recordOutcome({ kind: 'refused', sequence: 2, reason: 'overloaded' });
    pending.settle(entry(10, 3, 5), 'again');
    pending.settle(entry(11, 3, 6), 'again');
    pending.settle(entry(12, 3, 4), 'once');
    expect([forwarded, accepted, later].map(({ value }) => value)).toEqual(['again', 'again', 'once']);
  });

  it('ends as unknown where a snapshot took the place of what it was waiting for', () => {
    const { pending, ask } = newPending();
    const within = ask();
    const after = ask();
    pending.takeBatch();
    pending.recordOutcome({ kind: 'forwarded', sequence: 1, term: 2 });
    pending.recordOutcome({ kind: 'accepted', sequence: 2, index: 30, term: 2 });
    pending.recordSnapshot({
      lastIncludedIndex: 20,
      lastIncludedTerm: 2,
      lastIncludedTimeMs: 0,
      configuration: Configuration.empty,
      chunkCount: 1,
      byteCount: 1,
    });
    expect(within.code).toBe('OUTCOME_UNKNOWN');
    expect(after.code).toBeNull();
  });

  it('says "not proposed" only of what never left, when the time is over', () => {
    const { pending, ask } = newPending();
    const sent = ask();
    pending.takeBatch();
    pending.recordOutcome({ kind: 'forwarded', sequence: 1, term: 2 });
    const waiting = ask();
    const patient = ask(500);
    pending.expire(100);
    expect([sent.code, waiting.code, patient.code]).toEqual(['OUTCOME_UNKNOWN', 'NO_LEADER', null]);
  });

  it('lets a write that is being applied finish after its deadline, but not the one behind it', () => {
    const { pending, ask } = newPending();
    const [wide, behind] = [ask(), ask()];
    pending.takeBatch();
    pending.recordCommitted([entry(1, 1, 1), entry(2, 1, 2)]);
    pending.expire(100);
    pending.settle(entry(1, 1, 1), 'done');
    expect([wide, behind.code]).toEqual([{ value: 'done', code: null }, 'OUTCOME_UNKNOWN']);
  });

  it('refuses callers above its limits and gives their room back', () => {
    const { pending, ask } = newPending(1);
    ask();
    expect(ask().code).toBe('OVERLOADED');
    pending.takeBatch();
    pending.settle(entry(1, 1, 1), 'done');
    expect(ask().code).toBeNull();
  });

  it('lets nobody wait when the node stops', () => {
    const { pending, ask } = newPending();
    const sent = ask();
    pending.takeBatch();
    const waiting = ask();
    pending.close();
    expect([sent.code, waiting.code]).toEqual(['OUTCOME_UNKNOWN', 'SHUTTING_DOWN']);
  });

  it('rejects a caller that arrives after the node has stopped', () => {
    const { pending, ask } = newPending();
    pending.close();
    expect(ask().code).toBe('SHUTTING_DOWN');
  });
});
