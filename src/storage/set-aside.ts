import type { InstanceId } from '../raft/index.js';
import { toStorageError } from './errors/classify-error.js';
import { setFilesAside } from './sqlite/set-files-aside.js';
import type { StorageOptions } from './storage.config.js';

/**
 * Moves the data of an instance that is no longer a member to another place, so that the next start finds none. They
 * are not deleted. The stores must be closed.
 *
 * @returns The new place of the data.
 * @throws StorageError if they cannot be moved. The next start completes a move that has begun.
 */
export async function setAside(options: StorageOptions, instanceId: InstanceId): Promise<string> {
  try {
    if (options.kind === 'sqlite') {
      return setFilesAside(options.dataDir, instanceId);
    }
    // Imported only here: a node on SQLite does not load the driver for Postgres.
    const { setSchemaAside } = await import('./postgres/set-schema-aside.js');
    return await setSchemaAside(options, instanceId);
  } catch (error) {
    throw toStorageError(error);
  }
}
