import { createHash } from 'node:crypto';

/** A replica, with the items that it is able to serve. */
export interface Member {
  readonly id: string;
  readonly items: readonly string[];
}

/**
 * Gives each item to one member that lists it. Every replica computes the same result from the same members.
 *
 * Rendezvous hashing keeps most items in place when a member joins or leaves. By itself it spreads a few items unevenly, so no member
 * gets more than its share while another could take the item.
 *
 * @returns The id of each item's member.
 */
export function assign(members: readonly Member[]): Map<string, string> {
  const offers = members
    .flatMap(({ id, items }) => items.map((item) => ({ id, item, score: scoreOf(id, item) })))
    .sort((one, other) => Buffer.compare(one.score, other.score));
  const share = new Set(members.flatMap(({ items }) => items)).size / members.length;
  const assigned = new Map<string, string>();
  const counts = new Map<string, number>();
  // The last round is for items that only members with a full share list.
  for (const countMax of [Math.floor(share), Math.ceil(share), Infinity]) {
    for (const { id, item } of offers) {
      const count = counts.get(id) ?? 0;
      if (count < countMax && !assigned.has(item)) {
        assigned.set(item, id);
        counts.set(id, count + 1);
      }
    }
  }
  return assigned;
}

function scoreOf(id: string, item: string): Buffer {
  return createHash('sha256').update(`${id}/${item}`).digest();
}
