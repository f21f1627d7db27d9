import type { LockWithQueue } from '../../../../src/shared/protocol/answers.js';
import type { RaftdbClient } from '../client.js';
import { hasCode } from '../errors.js';
import { pathOf, queryOf } from '../keys.js';
import type { ReadOptions } from '../reader.js';

/** Reads the holder of a lock with its first waiters, for raftctl and the console. No namespace applies. Null if it is free. */
export async function readLockWithQueue(
  client: RaftdbClient,
  name: string,
  { level, signal }: Pick<ReadOptions, 'level' | 'signal'>,
): Promise<LockWithQueue | null> {
  const path = pathOf(name, 'lock') + queryOf({ waiters: true, level });
  try {
    return await client.request<LockWithQueue>('GET', path, { signal });
  } catch (error) {
    if (hasCode(error, 'NOT_LOCKED')) {
      return null;
    }
    throw error;
  }
}
