import type { MemberCapacity } from '../commands/commands.js';
import { compareUnits } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

/** Distinguishes the hash of a capacity from those of the other parts of the state. */
const hashDomain = 11;

/** What each member has announced that it can hold. Immutable. */
export class MemberCapacities {
  static readonly none = new MemberCapacities([]);

  /** The lowest value of each limit, and the member with the lowest `storeBytes`. Null before the first announcement. */
  readonly lowest: MemberCapacity | null;
  /** Adds nothing to the checksum of the state while there are no members. */
  readonly checksum: Hash64;

  /** @param members - Ordered by id. */
  private constructor(readonly members: readonly MemberCapacity[]) {
    this.lowest = members.length === 0 ? null : members.reduce(lowerOf);
    const sum = new Checksum();
    for (const { id, storeBytes, idempotencyBytes, historyBytes } of members) {
      sum.add(
        new EntryHasher(hashDomain).text(id).number(storeBytes).number(idempotencyBytes).number(historyBytes).finish(),
      );
    }
    this.checksum = sum.value();
  }

  /** Adds a member, or replaces the one with its id. */
  with(member: MemberCapacity): MemberCapacities {
    const members = [...this.without(member.id).members, member];
    return new MemberCapacities(members.sort((left, right) => compareUnits(left.id, right.id)));
  }

  without(id: string): MemberCapacities {
    return new MemberCapacities(this.members.filter((member) => member.id !== id));
  }
}

function lowerOf(left: MemberCapacity, right: MemberCapacity): MemberCapacity {
  return {
    ...(right.storeBytes < left.storeBytes ? right : left),
    idempotencyBytes: Math.min(left.idempotencyBytes, right.idempotencyBytes),
    historyBytes: Math.min(left.historyBytes, right.historyBytes),
  };
}
