import { markTimestamps } from '../sql/marks.js';
import type { PostgresSession } from './postgres-session.js';
import type { Standbys } from './standbys.js';

const text = 'had an asynchronous standby on timeline ';

/** The last release ignores this row among the migrations of the snapshots, so a downgrade remains possible. */
const timestamp = markTimestamps.lostWrites;

/** The name of a WAL file begins with its timeline. Unlike that of the latest checkpoint, it changes at once with a promotion. */
const selectTimeline = "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint AS timeline";

/** The record that a schema was written while the server had an asynchronous standby, whose promotion begins a new timeline (ADR 42). */
export class StandbyMark {
  private timeline: number | null = null;

  constructor(private readonly session: PostgresSession) {}

  /** Reads the mark. @returns Whether the server has left the timeline that it names. */
  async load(): Promise<boolean> {
    const [row] = await this.session.query<{ readonly name: string }>(
      'SELECT name FROM snapshot_migrations WHERE "timestamp" = $1',
      [timestamp],
    );
    this.timeline = row === undefined ? null : Number(row.name.slice(text.length));
    return this.timeline !== null && (await this.currentTimeline()) > this.timeline;
  }

  /** Only a synchronous standby clears the mark: the commit that it confirms proves that it has all earlier ones. */
  async follow(standbys: Standbys): Promise<void> {
    if (standbys === 'synchronous') {
      await this.clear();
    } else if (standbys === 'asynchronous' && this.timeline === null) {
      const timeline = await this.currentTimeline();
      const values = [timestamp, `${text}${timeline}`];
      await this.session.query('INSERT INTO snapshot_migrations ("timestamp", name) VALUES ($1, $2)', values);
      this.timeline = timeline;
    }
  }

  async clear(): Promise<void> {
    if (this.timeline !== null) {
      await this.session.query('DELETE FROM snapshot_migrations WHERE "timestamp" = $1', [timestamp]);
      this.timeline = null;
    }
  }

  private async currentTimeline(): Promise<number> {
    const [row] = await this.session.query<{ readonly timeline: string }>(selectTimeline);
    return Number(row?.timeline);
  }
}
