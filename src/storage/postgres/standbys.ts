/** `none` may also be an asynchronous standby that is disconnected, and so lags. */
export type Standbys = 'none' | 'synchronous' | 'asynchronous';

/** Who receives the WAL of a server. */
export interface Replication {
  /** The value of `synchronous_standby_names`. */
  readonly awaited: string;
  readonly receivers: readonly { readonly name: string; readonly isStandby: boolean }[];
}

/**
 * The columns of {@link Replication}. Logical replication has a database, and a program that only copies the WAL replays nothing. Only a
 * role with `pg_read_all_stats` sees the latter, so those programs are also known by their default names.
 */
export const replicationColumns = `coalesce(current_setting('synchronous_standby_names', true), '') AS awaited,
  array(SELECT json_build_object('name', sender.application_name, 'isStandby',
      activity.datid IS NULL AND (sender.state IS NULL OR sender.replay_lsn IS NOT NULL) AND sender.application_name
        NOT IN ('pg_basebackup', 'pg_receivewal', 'barman_receive_wal', 'barman_streaming_backup'))
    FROM pg_stat_replication sender JOIN pg_stat_activity activity USING (pid)) AS receivers`;

export function awaitsStandbys({ awaited }: Pick<Replication, 'awaited'>): boolean {
  return awaited.trim() !== '';
}

/** While no awaited receiver is connected, commits wait, and so no standby lacks them. */
export function standbysOf({ awaited, receivers }: Replication): Standbys {
  const names: readonly string[] = awaited.toLowerCase().split(/[\s,()"]+/);
  const confirming = receivers.filter(({ name }) => names.includes('*') || names.includes(name.toLowerCase()));
  if (awaitsStandbys({ awaited }) && (confirming.length === 0 || confirming.some(({ isStandby }) => isStandby))) {
    return 'synchronous';
  }
  return receivers.some(({ isStandby }) => isStandby) ? 'asynchronous' : 'none';
}
