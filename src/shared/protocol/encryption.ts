import type { Member, MemberProtection } from './cluster.js';

/** Members whose stored data have the same protection. */
export interface EncryptionGroup {
  /** `unknown`: the members did not report, or have not loaded their data. */
  readonly state: 'encrypted' | 'plain' | 'unknown';
  /** Such as `encrypted with key 5f3a on node01, node02`. */
  readonly text: string;
}

/** One group for each key, then the members without one, then those that did not say. No group is empty. */
export function encryptionGroups(
  members: readonly Pick<Member, 'id'>[],
  reports: readonly Pick<MemberProtection, 'member' | 'encryptionKey'>[],
): EncryptionGroup[] {
  const keys = new Set(reports.flatMap(({ encryptionKey }) => encryptionKey ?? []));
  const usersOf = (key: string | null): string[] =>
    reports.filter(({ encryptionKey }) => encryptionKey === key).map(({ member }) => member);
  const silent = members.map(({ id }) => id).filter((id) => !reports.some(({ member }) => member === id));
  return [
    ...[...keys].flatMap((key) => groupOf('encrypted', `encrypted with key ${key} on`, usersOf(key))),
    ...groupOf('plain', 'not encrypted on', usersOf(null)),
    ...groupOf('unknown', 'not reported by', silent),
  ];
}

function groupOf(state: EncryptionGroup['state'], lead: string, ids: readonly string[]): EncryptionGroup[] {
  return ids.length === 0 ? [] : [{ state, text: `${lead} ${ids.toSorted().join(', ')}` }];
}
