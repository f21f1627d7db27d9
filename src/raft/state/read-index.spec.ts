import { describe, expect, it } from '@jest/globals';
import { LeaderReads } from './read-index.js';
import type { ReadOrigin } from './read-index.js';

function local(...ids: number[]): ReadOrigin {
  return { kind: 'local', ids, confirmation: 'quorum' };
}

describe('LeaderReads', () => {
  it('a read is confirmed by the round after the one that was last sent, or by a later one', () => {
    const reads = new LeaderReads();
    reads.add(local(1), { readIndex: 5, lastRound: 3 });
    reads.add(local(2), { readIndex: 6, lastRound: 4 });
    expect(reads.takeConfirmed(3)).toEqual([]);
    expect(reads.takeConfirmed(4)).toMatchObject([{ origin: local(1), readIndex: 5 }]);
    expect(reads.takeConfirmed(9)).toMatchObject([{ origin: local(2), readIndex: 6 }]);
    expect(reads.isEmpty).toBe(true);
  });

  it('a round is wanted when somebody waits for one that was not sent, and none is under way', () => {
    const reads = new LeaderReads();
    expect(reads.wantsRound({ last: 3, confirmed: 3 })).toBe(false);
    reads.add(local(1), { readIndex: 5, lastRound: 3 });
    expect(reads.wantsRound({ last: 3, confirmed: 2 })).toBe(false);
    expect(reads.wantsRound({ last: 3, confirmed: 3 })).toBe(true);
    expect(reads.wantsRound({ last: 4, confirmed: 3 })).toBe(false);
  });

  it('everything is taken when leadership is lost, also what came too early for an index', () => {
    const reads = new LeaderReads();
    reads.addEarly(local(1));
    reads.add(local(2), { readIndex: 5, lastRound: 3 });
    expect(reads.isEmpty).toBe(false);
    expect(reads.takeAll()).toEqual([local(1), local(2)]);
    expect(reads.isEmpty).toBe(true);
  });
});
