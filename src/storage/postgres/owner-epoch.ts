import { takenOver } from './postgres-session.js';
import type { PostgresSession } from './postgres-session.js';

/** The epochs in which one process has owned a schema. Each new pair of sessions raises the stored epoch. */
export class OwnerEpoch {
  /** The highest epoch that this process may have stored; null until it has been the owner. */
  private highest: number | null = null;

  /**
   * Raises the epoch, after which no statement of an earlier session matches. The caller holds the locks of the schema.
   * This commit also waits until the standbys have everything that the new sessions will read back.
   *
   * @throws StorageError LOCKED if another process has been the owner since this one was. That one replaces this
   *   process, even if it is not connected at the moment.
   */
  async raise(session: PostgresSession): Promise<number> {
    if (this.highest !== null) {
      const [owner] = await session.query<{ readonly epoch: string }>('SELECT epoch FROM store_owner');
      const stored = Number(owner?.epoch ?? 0);
      if (stored > this.highest) {
        throw takenOver();
      }
      // The response to the next statement may be lost.
      this.highest = Math.max(this.highest, stored + 1);
    }
    const [owner] = await session.query<{ readonly epoch: string }>(
      'INSERT INTO store_owner (id, epoch) VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET epoch = store_owner.epoch + 1 ' +
        'RETURNING epoch',
    );
    this.highest = Number(owner?.epoch);
    return this.highest;
  }
}
