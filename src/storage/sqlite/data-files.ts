/** Databases of a data directory. */
export const logFile = 'log.db';
export const snapshotFile = 'snapshot.db';

/** Of the file beside the log's database that says how far the log has come. */
export const reachSuffix = '-reach';

/** How SQLite files are opened. */
export interface SqliteAccess {
  /** The keys of `--encryption-key-file`. */
  readonly keys?: readonly string[] | undefined;
  /** For `raftd recover`: a log that has lost its latest writes is accepted. */
  readonly isRecovery?: boolean | undefined;
}
