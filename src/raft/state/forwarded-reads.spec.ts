import { describe, expect, it } from '@jest/globals';
import { ForwardedReads } from './forwarded-reads.js';

const identity = { bootNumber: 1, instanceId: 'a1' };

describe('ForwardedReads', () => {
  const now = { tick: 10, overdueTick: 6 };

  it('one batch of each kind is under way at a time', () => {
    const reads = new ForwardedReads(identity);
    reads.add([1, 2], 'quorum');
    reads.add([3], 'contact');
    const first = reads.takeBatch('quorum', now);
    const contact = reads.takeBatch('contact', now);
    reads.add([4], 'quorum');
    expect(reads.takeBatch('quorum', now)).toBeNull();
    expect(reads.takeAnswered(contact ?? 0)).toEqual([3]);
    expect(reads.takeAnswered(first ?? 0)).toEqual([1, 2]);
    expect(reads.takeBatch('quorum', now)).not.toBeNull();
  });

  it('another batch follows an overdue one, and its response serves the reads of both', () => {
    const reads = new ForwardedReads(identity);
    reads.add([1], 'quorum');
    const first = reads.takeBatch('quorum', now) ?? 0;
    reads.add([2], 'quorum');
    const second = reads.takeBatch('quorum', { tick: 14, overdueTick: 10 }) ?? 0;
    expect(second).toBeGreaterThan(first);
    expect(reads.takeAnswered(second)).toEqual([1, 2]);
    expect(reads.takeAnswered(first)).toEqual([]);
    expect(reads.takeAnswered(second)).toEqual([]);
  });

  it('a repetition that has become needless does not delay the next read', () => {
    const reads = new ForwardedReads(identity);
    reads.add([1], 'quorum');
    const first = reads.takeBatch('quorum', now) ?? 0;
    expect(reads.takeBatch('quorum', { tick: 14, overdueTick: 10 })).toBe(first + 1);
    expect(reads.takeAnswered(first)).toEqual([1]);
    expect(reads.isEmpty).toBe(true);
  });

  it('everything is taken when the leader is lost', () => {
    const reads = new ForwardedReads(identity);
    reads.add([1], 'quorum');
    const batch = reads.takeBatch('quorum', now) ?? 0;
    reads.add([2], 'contact');
    expect(reads.takeAll()).toEqual([1, 2]);
    expect(reads.takeAnswered(batch)).toEqual([]);
    expect(reads.takeBatch('contact', now)).toBeNull();
  });
});

it('a follower forwards more reads at once than a call can have arguments', () => {
  const reads = new ForwardedReads(identity);
  reads.add([...Array(200_000).keys()], 'quorum');
  expect(reads.takeAll()).toHaveLength(200_000);
});
