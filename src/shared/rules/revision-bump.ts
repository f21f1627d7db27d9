/**
 * A restore raises the revision by this number unless the user asks for another number. The new revision is above every
 * former one of the store and of the backup, so no client sees it go back, not even one that wrote after the backup was
 * made.
 */
export const revisionBump = 1_000_000_000;

export const revisionBumpMax = 1_000_000_000_000_000;
