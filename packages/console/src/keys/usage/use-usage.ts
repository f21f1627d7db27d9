import type { LimitList, LimitStatus, UsageReport } from '../../../../../src/shared/protocol/usage.js';
import { queryOf } from '../../lib/route.js';
import { useSession } from '../../session/session.js';
import { usePoll } from '../../session/use-poll.js';
import type { Poll } from '../../session/use-poll.js';

export interface FolderUsage {
  /** Null if the token cannot list the whole folder. */
  readonly count: Poll<number | null>;
  /** Null if the token can read nothing in the folder. */
  readonly report: Poll<UsageReport | null>;
  /** All that the token may see. */
  readonly limits: Poll<readonly LimitStatus[]>;
}

const foldersMax = 100;
const intervalMs = 4000;

export function useUsage(prefix: string): FolderUsage {
  const { client, permissions } = useSession();
  const canList = permissions.canList(prefix);
  const { prefixes, keys } = permissions.scope(prefix);
  const canRead = prefixes.length + keys.length > 0;
  const count = usePoll(
    async (signal) => (canList ? client.count(prefix, { level: 'stale', signal }) : null),
    [canList],
    intervalMs,
  );
  // A node may have to visit each key for this.
  const path = `/usage${queryOf({ prefix, limit: foldersMax, level: 'stale' })}`;
  const report = usePoll<UsageReport | null>(
    async (signal) => (canRead ? client.request('GET', path, { signal }) : null),
    [canRead],
    intervalMs,
    { isCostly: true },
  );
  const limits = usePoll(
    async (signal) => (await client.request<LimitList>('GET', '/limit?level=stale', { signal })).limits,
    [],
    intervalMs,
  );
  return { count, report, limits };
}
