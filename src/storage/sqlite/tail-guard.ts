import { dirname } from 'node:path';
import { counted } from '../../shared/lib/counted.js';
import { replaceAdvice } from '../../shared/rules/replace-advice.js';
import { StorageError } from '../errors/storage.errors.js';
import { hasLostWrites } from '../sql/log-reach.js';
import type { LogReach } from '../sql/log-reach.js';
import { syncDirectory } from './data-directory.js';
import { reachSuffix } from './data-files.js';
import { ReachFile } from './reach-file.js';
import { readValue } from './sqlite-connection.js';
import type { SqliteConnection } from './sqlite-connection.js';
import { keepWal } from './wal-marker.js';

/** Stands for the reach of a log whose write-ahead log is lost, and of which nothing else is known. */
const unknownReach = { currentTerm: Number.MAX_SAFE_INTEGER, hasVoted: false, lastTerm: 0, lastIndex: 0 };

/**
 * Refuses a log that has lost its latest writes, unless `raftd recover` opens it. The loss stays on record until that command has stored
 * the next epoch, so a recovery that fails does not make the data pass for sound.
 */
export class TailGuard {
  private readonly file: ReachFile;

  /** @param path - Of the log's database. */
  constructor(
    private readonly path: string,
    private readonly isRecovery: boolean,
    private readonly warn: (message: string) => void,
  ) {
    this.file = new ReachFile(path + reachSuffix);
  }

  /** Call it before anything is written. @throws StorageError CORRUPT. */
  check(found: LogReach): void {
    const earlier = this.file.read();
    if (earlier === null || !hasLostWrites(found, earlier)) {
      return;
    }
    keepWal(this.path, this.warn);
    const loss = describeLoss(found, earlier);
    if (!this.isRecovery) {
      throw this.refusal(`${loss}: ${this.path}-wal was damaged or cut, or the files are an older copy`);
    }
    this.warn(`${loss}: a recovery gives up the writes that are missing`);
  }

  /** Call it if the mark of the database shows that its write-ahead log is lost. @throws StorageError CORRUPT. */
  checkLostWal(connection: SqliteConnection): void {
    if (!this.isRecovery) {
      throw this.refusal(
        `the node did not stop cleanly, and ${this.path}-wal, which held its latest writes, is missing or empty, or its ` +
          'beginning is truncated or damaged',
      );
    }
    // The recovery clears the mark when it opens the database.
    if (this.file.read() === null) {
      const read = (column: string): unknown => readValue(connection, `SELECT ${column} FROM node_identity`);
      const [instanceId, clusterId] = [String(read('instance_id')), read('cluster_id') as string | null];
      this.file.write({ instanceId, clusterId, ...unknownReach });
      this.file.sync();
      this.file.close();
      syncDirectory(dirname(this.path));
    }
  }

  /** Call it after each durable write, before that is confirmed. */
  record(reach: LogReach): void {
    if (!this.isRecovery) {
      this.file.write(reach);
    } else if (!hasLostWrites(reach, this.file.read() ?? reach)) {
      // The command may run as another user, whose file the node could not open.
      this.file.remove();
    }
  }

  close(): void {
    this.file.close();
  }

  private refusal(cause: string): StorageError {
    return new StorageError(
      'CORRUPT',
      `the stored data are damaged: ${cause}. Put the whole files back if you have them, or ${replaceAdvice}. If no other node has the ` +
        `data, accept the loss with raftd recover --keep ID=HADDR ${dirname(this.path)}, with the --id and --haddr of this node`,
    );
  }
}

function describeLoss(found: LogReach, earlier: LogReach): string {
  const end = `the log ends at entry ${found.lastIndex} of term ${found.lastTerm}`;
  if (earlier.currentTerm === unknownReach.currentTerm) {
    return `${end}, and lacks an unknown number of later entries`;
  }
  const count = earlier.lastIndex - found.lastIndex;
  const missing = count > 0 ? counted(count, 'entry', 'entries') : 'its latest term, vote or entries';
  return `${end}, but had reached entry ${earlier.lastIndex} of term ${earlier.lastTerm}, and so lacks ${missing}`;
}
