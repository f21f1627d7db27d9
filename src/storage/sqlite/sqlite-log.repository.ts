import type { HardState } from '../../raft/index.js';
import type { EntryBatch } from '../sql/batch-codec.js';
import type { LogReach } from '../sql/log-reach.js';
import { batchColumns, batchValues, hardStateColumns, hardStateValues, replaceHardState } from '../sql/log-rows.js';
import { LogRepository } from '../sql/log.repository.js';
import type { SqliteConnection, SqliteStatement } from './sqlite-connection.js';
import type { SqliteSession } from './sqlite-session.js';
import type { TailGuard } from './tail-guard.js';

type Statements = Readonly<Record<'begin' | 'insertBatch' | 'putHardState' | 'commit' | 'rollback', SqliteStatement>>;

/** The log in SQLite. */
export class SqliteLogRepository extends LogRepository<SqliteSession> {
  /** Prepared by the first append, so that damaged tables are reported when the log is opened. */
  private statements: Statements | null = null;

  constructor(
    session: SqliteSession,
    private readonly guard: TailGuard,
  ) {
    super(session);
  }

  override async close(): Promise<void> {
    await super.close();
    this.guard.close();
  }

  protected override checkReach(found: LogReach): void {
    this.guard.check(found);
  }

  protected override recordReach(reach: LogReach): void {
    this.guard.record(reach);
  }

  protected append(batch: EntryBatch | null, hardState: HardState | null): Promise<void> {
    const { connection } = this.session;
    this.statements ??= prepareStatements(connection);
    const { begin, insertBatch, putHardState, commit, rollback } = this.statements;
    // A single statement is a transaction by itself.
    const needsTransaction = batch !== null && hardState !== null && !connection.inTransaction;
    if (needsTransaction) {
      begin.run();
    }
    try {
      if (batch !== null) {
        insertBatch.run(...batchValues(batch));
      }
      if (hardState !== null) {
        putHardState.run(...hardStateValues(hardState));
      }
      if (needsTransaction) {
        commit.run();
      }
    } catch (error) {
      if (needsTransaction) {
        undo(rollback);
      }
      throw error;
    }
    return Promise.resolve();
  }
}

/** The texts of the statements never change, so SQLite compiles each only once. */
function prepareStatements(connection: SqliteConnection): Statements {
  return {
    begin: connection.prepare('BEGIN IMMEDIATE'),
    insertBatch: connection.prepare(`INSERT INTO log_batch (${batchColumns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?)`),
    putHardState: connection.prepare(
      `INSERT INTO hard_state (${hardStateColumns}) VALUES (1, ?, ?, ?, ?) ${replaceHardState}`,
    ),
    commit: connection.prepare('COMMIT'),
    rollback: connection.prepare('ROLLBACK'),
  };
}

/** After some errors SQLite has rolled back by itself. An error of the rollback says less than the one before it. */
function undo(rollback: SqliteStatement): void {
  try {
    rollback.run();
  } catch {
    return;
  }
}
