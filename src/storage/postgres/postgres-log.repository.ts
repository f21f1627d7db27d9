import { randomBytes } from 'node:crypto';
import type { HardState } from '../../raft/index.js';
import type { EntryBatch } from '../sql/batch-codec.js';
import { batchColumns, batchValues, hardStateColumns, hardStateValues, replaceHardState } from '../sql/log-rows.js';
import { LogRepository } from '../sql/log.repository.js';
import { ownerStatement } from './postgres-session.js';
import type { PostgresSession } from './postgres-session.js';

const statements = {
  both: ownerStatement(putHardState(3), insertBatch(7)),
  state: ownerStatement(putHardState(3)),
  batch: ownerStatement(insertBatch(3)),
} as const;

/** One full batch of entries. */
const triedBytes = 2 ** 20;

/** No log gets this far. */
const unusedIndex = Number.MAX_SAFE_INTEGER;

/** The log in Postgres. */
export class PostgresLogRepository extends LogRepository<PostgresSession> {
  /**
   * Tries a write to the log, and rolls it back. The server reports its free space in no other way. A node that loaded its
   * data without space would fail again at once, and serve no stale reads meanwhile: its state begins at the last snapshot.
   *
   * @throws StorageError FULL. The session must be closed then.
   */
  requireSpace(): Promise<void> {
    const position = { firstIndex: unusedIndex, lastIndex: unusedIndex, lastTerm: 0 };
    return this.session.run(async () => {
      await this.session.query('BEGIN');
      // Random bytes are not compressed.
      await this.append({ ...position, checksum: 0, formatVersion: 0, payload: randomBytes(triedBytes) }, null);
      await this.session.query('ROLLBACK');
    });
  }

  protected append(batch: EntryBatch | null, hardState: HardState | null): Promise<void> {
    if (batch === null && hardState === null) {
      return Promise.resolve();
    }
    const form = batch === null ? 'state' : hardState === null ? 'batch' : 'both';
    const values = [
      ...(hardState === null ? [] : hardStateValues(hardState)),
      ...(batch === null ? [] : batchValues(batch)),
    ];
    return this.session.writeAsOwner(`raftdb_${form}`, statements[form], values);
  }
}

/** @param first - The number of its first parameter. */
function putHardState(first: number): string {
  const values = parameters(first, ['bigint', 'text', 'bigint', 'bigint']);
  return `state AS (INSERT INTO hard_state (${hardStateColumns}) SELECT 1, ${values} FROM owner ${replaceHardState})`;
}

function insertBatch(first: number): string {
  const values = parameters(first, [...Array<string>(7).fill('bigint'), 'bytea']);
  return `batch AS (INSERT INTO log_batch (${batchColumns}) SELECT ${values} FROM owner)`;
}

function parameters(first: number, types: readonly string[]): string {
  return types.map((type, offset) => `$${first + offset}::${type}`).join(', ');
}
