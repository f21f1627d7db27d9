/**
 * Accepts a risk of a backup or restore. It is a header because nodes of the last release refuse an unknown query parameter.
 *
 * - `plain`: the backup of an encrypted store is not encrypted.
 * - `open`: the backup of a cluster that required tokens goes into one that does not.
 */
export const allowHeader = 'raftdb-allow';
