/**
 * A restore raises the revision by this number unless the user asks for another number. The new revision is above every
 * former one of the store and of the backup, so no client sees it go back, not even one that wrote after the backup was
 * made.
 */
export const revisionBump = 1_000_000_000;

export const revisionBumpMax = 1_000_000_000_000_000;

/** A cluster that writes less on average stays below the revisions of a later restore. */
const revisionsPerMs = 100;

/** The wall clock would use up the revisions. */
export class WrongClockError extends Error {
  override readonly name = 'WrongClockError';
}

/**
 * The lowest revision to which a restore or recovery adds its bump. With the default bump or a higher one, the sum thus follows the
 * clock, and exceeds the revisions of a lost cluster that nobody can ask.
 *
 * @param nowMs - The Unix time.
 * @throws WrongClockError
 */
export function lowestBase(bump: number, nowMs: number): number {
  const revision = bump < revisionBump ? 0 : revisionsPerMs * nowMs;
  if (revision > revisionBumpMax) {
    throw new WrongClockError(
      `the new revision follows the clock of this machine, which is past the year 2285: correct it; nothing was changed`,
    );
  }
  return Math.max(0, revision - bump);
}
