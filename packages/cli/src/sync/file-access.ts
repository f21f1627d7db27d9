import type { Stats } from 'node:fs';
import { chmod, chown, stat } from 'node:fs/promises';

/**
 * Gives a draft the owner, group and mode of the file that it replaces, as far as that is permitted: only root can give a file
 * away, and others only to a group of their own. The permissions of one group never pass to another, unless `mode` says so.
 *
 * @param mode - Overrides the mode of the existing file.
 * @returns What was not kept and changes who has access, each as a sentence without its subject.
 */
export async function inheritAccess(draft: string, existing: Stats | undefined, mode?: number): Promise<string[]> {
  if (existing === undefined) {
    if (mode !== undefined) {
      await chmod(draft, mode);
    }
    return [];
  }
  await Promise.allSettled([chown(draft, -1, existing.gid), chown(draft, existing.uid, -1)]);
  const { uid, gid } = await stat(draft);
  const wanted = mode ?? existing.mode & 0o777;
  const safe = gid === existing.gid ? wanted : regardlessOfGroup(wanted);
  await chmod(draft, mode ?? safe);
  const warnings: string[] = [];
  if (safe !== wanted) {
    const effect =
      mode === undefined
        ? `its mode is now ${safe.toString(8)} instead of ${wanted.toString(8)}`
        : `--mode now applies to group ${gid}`;
    warnings.push(
      `could not keep its group ${existing.gid}, so ${effect}. Add raftctl's user to group ${existing.gid}, and restore the file's group and mode.`,
    );
  }
  if (uid !== existing.uid && existing.uid !== 0 && (safe & 0o004) === 0) {
    warnings.push(
      `could not keep its owner ${existing.uid}, who may no longer be able to read it. Run raftctl as that user.`,
    );
  }
  return warnings;
}

/** Windows stores only whether a file is read-only, and reports every mode as 444 or 666. */
export function hasMode(file: Stats, mode: number): boolean {
  const stored = process.platform === 'win32' ? 0o200 : 0o777;
  return (file.mode & stored) === (mode & stored);
}

/** Leaves the group and other users the permissions that both have, so that nobody gains any by a change of the group. */
function regardlessOfGroup(mode: number): number {
  const common = (mode >> 3) & mode & 0o7;
  return (mode & 0o700) | (common << 3) | common;
}
