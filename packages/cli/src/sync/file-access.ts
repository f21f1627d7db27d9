import type { Stats } from 'node:fs';
import { chmod, chown, stat } from 'node:fs/promises';
import { copyAcl } from './copy-acl.js';

export interface ExistingFile {
  readonly path: string;
  readonly stats: Stats;
}

interface Loss {
  readonly text: string;
  /** Whether a reader of the existing file loses access for certain. */
  readonly locksOut: boolean;
}

interface Outcome extends Pick<Stats, 'uid' | 'gid'> {
  readonly wanted: number;
  /** The part of the wanted mode by which nobody gains access. */
  readonly safe: number;
  /** Whether the wanted mode applies all the same. */
  readonly isForced: boolean;
}

/**
 * Gives a draft the owner, group, ACL and mode of the file that it replaces, as far as that is permitted: only root can give a file
 * away, and others only to a group of their own. The permissions of one group never pass to another, unless `mode` says so.
 *
 * @param mode - Overrides the mode of the existing file.
 * @returns What was not kept and changes who has access, each as a sentence without its subject.
 * @throws without a `mode`, if those who read the file now could not read the draft.
 */
export async function inheritAccess(
  draft: string,
  existing: ExistingFile | undefined,
  mode?: number,
): Promise<string[]> {
  if (existing === undefined) {
    if (mode !== undefined) {
      await chmod(draft, mode);
    }
    return [];
  }
  const { path, stats: old } = existing;
  await Promise.allSettled([chown(draft, -1, old.gid), chown(draft, old.uid, -1)]);
  const { uid, gid } = await stat(draft);
  const wanted = mode ?? old.mode & 0o777;
  // A mode without permissions for the group masks every entry of an ACL.
  const keepsGroup = gid === old.gid && ((wanted & 0o070) === 0 || (await copyAcl({ from: path, to: draft })));
  const safe = keepsGroup ? wanted : regardlessOfGroup(wanted);
  const losses = lossesOf(old, { uid, gid, wanted, safe, isForced: mode !== undefined });
  const refusal = losses.find(({ locksOut }) => locksOut);
  if (refusal !== undefined && mode === undefined) {
    throw new Error(`it ${refusal.text} To replace it anyway, pass --mode.`);
  }
  await chmod(draft, mode ?? safe);
  return losses.map(({ text }) => text);
}

/** Windows stores only whether a file is read-only, and reports every mode as 444 or 666. */
export function hasMode(file: Stats, mode: number): boolean {
  const stored = process.platform === 'win32' ? 0o200 : 0o777;
  return (file.mode & stored) === (mode & stored);
}

function lossesOf(old: Stats, { uid, gid, wanted, safe, isForced }: Outcome): Loss[] {
  const losses: Loss[] = [];
  if (safe !== wanted) {
    const effect = isForced
      ? `--mode now applies to group ${gid}`
      : `its mode becomes ${safe.toString(8)} instead of ${wanted.toString(8)}`;
    const text =
      gid === old.gid
        ? `cannot keep an ACL that it may have, so ${effect}. Install GNU cp, or a Node.js with node:ffi.`
        : `cannot keep its group ${old.gid}, so ${effect}. Add raftctl's user to group ${old.gid}.`;
    losses.push({ text, locksOut: (safe & 0o044) !== (wanted & 0o044) });
  }
  if (uid !== old.uid && old.uid !== 0 && (safe & 0o004) === 0) {
    const text = `cannot keep its owner ${old.uid}, who may no longer be able to read it. Run raftctl as that user.`;
    losses.push({ text, locksOut: (safe & 0o040) === 0 });
  }
  return losses;
}

/** Leaves the group and other users the permissions that both have, so that nobody gains any by a change of the group. */
function regardlessOfGroup(mode: number): number {
  const common = (mode >> 3) & mode & 0o7;
  return (mode & 0o700) | (common << 3) | common;
}
