/**
 * From this feature level on, an erase touches one key, its result says whether that was known, and members take turns to scrub.
 * Below it, an erase cuts the history of all keys, and a member may not know the messages about turns.
 */
export const keyEraseLevel = 10;
