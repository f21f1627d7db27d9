import type { MemberProtection, Warning } from '../../shared/protocol/cluster.js';

/** Each member has all data, so one that is not encrypted defeats the keys of the others. */
export function encryptionWarnings(members: readonly MemberProtection[]): Warning[] {
  const encrypted = members.find(({ encryptionKey }) => encryptionKey !== null)?.member;
  const detail = `its data are not encrypted, unlike those of ${encrypted}. Unless you are decrypting, restart it with a key`;
  const exposed = encrypted === undefined ? [] : members.filter(({ encryptionKey }) => encryptionKey === null);
  return exposed.map(({ member }) => ({ code: 'NOT_ENCRYPTED', member, detail }));
}
