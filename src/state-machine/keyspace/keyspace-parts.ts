import type { LogContext } from '../tables/log-context.js';
import type { DeferredChanges } from './deferred-changes.js';
import type { History } from './history/history.js';
import type { VersionedMap } from './records/versioned-map.js';
import type { VersionTable } from './versions/version-table.js';

/** What a `Keyspace` shares with its mutations and its loader. No code outside this folder sees it. */
export interface KeyspaceParts {
  readonly context: LogContext;
  revision: number;
  /** A restore replaces it. */
  records: VersionedMap;
  /** Empty below `historyLevel`. */
  readonly history: History;
  /** Tracks no key below `versionsLevel`. */
  readonly versions: VersionTable;
  readonly deferred: DeferredChanges;
}
