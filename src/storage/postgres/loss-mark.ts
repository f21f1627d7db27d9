import { LostWritesError, StorageError } from '../errors/storage.errors.js';
import { markTimestamps } from '../sql/marks.js';
import type { PostgresSession } from './postgres-session.js';

const markTimestamp = markTimestamps.lostWrites;

/**
 * The record that a schema lacks acknowledged writes. Only the process that made those writes can notice that, so it
 * tells later ones.
 */
export class LossMark {
  constructor(
    private readonly session: PostgresSession,
    private readonly schema: string,
  ) {}

  /** Runs `open`, and sets the mark if that finds writes missing. If the mark cannot be stored, that error is thrown. */
  async setOnLoss<T>(open: () => Promise<T>): Promise<T> {
    try {
      return await open();
    } catch (error) {
      if (error instanceof LostWritesError) {
        const { lastIndex, lastTerm } = error.found;
        const text = `writes lost at ${new Date().toISOString()}; the log ends at entry ${lastIndex} of term ${lastTerm}`;
        await this.query('INSERT INTO log_migrations ("timestamp", name) VALUES ($1, $2)', [markTimestamp, text]);
        throw this.refusal(text);
      }
      throw error;
    }
  }

  /** @throws StorageError CORRUPT if the mark is set. */
  async requireUnset(): Promise<void> {
    const mark = await this.read();
    if (mark !== null) {
      throw this.refusal(mark);
    }
  }

  /** When the loss was found, and where the log ends; null if the mark is not set. */
  async read(): Promise<string | null> {
    const [mark] = await this.query('SELECT name FROM log_migrations WHERE "timestamp" = $1', [markTimestamp]);
    return mark?.name ?? null;
  }

  /** For a schema of which only the `StandbyMark` tells that writes may be missing. */
  suspicion({ lastIndex, lastTerm }: LostWritesError['found']): StorageError {
    return new StorageError(
      'CORRUPT',
      `Postgres may have lost acknowledged writes in the schema ${this.schema}: a standby was promoted, which was asynchronous when ` +
        `this node last ran (the log ends at entry ${lastIndex} of term ${lastTerm}); return to the former primary or replace this ` +
        'node, and if a majority is affected, run raftd recover: see "Lost writes" in docs/operations/postgres.md',
    );
  }

  async clear(): Promise<void> {
    await this.query('DELETE FROM log_migrations WHERE "timestamp" = $1', [markTimestamp]);
  }

  private query(sql: string, values: unknown[]): Promise<readonly { readonly name: string }[]> {
    return this.session.run(() => this.session.query<{ readonly name: string }>(sql, values));
  }

  private refusal(mark: string): StorageError {
    return new StorageError(
      'CORRUPT',
      `the stored data are damaged: Postgres has lost acknowledged writes in the schema ${this.schema}, as after a ` +
        `failover to a lagging standby (${mark}); return to the former primary or replace this node, and if a ` +
        'majority is affected, run raftd recover: see "Lost writes" in docs/operations/postgres.md',
    );
  }
}
