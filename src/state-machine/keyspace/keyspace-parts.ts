import type { DeferredChanges } from './deferred-changes.js';
import type { History } from './history/history.js';
import type { VersionedMap } from './records/versioned-map.js';

/** What a `Keyspace` shares with its mutations and its loader. No code outside this folder sees it. */
export interface KeyspaceParts {
  revision: number;
  /** A restore replaces it. */
  records: VersionedMap;
  /** Empty below `historyLevel`. */
  readonly history: History;
  readonly deferred: DeferredChanges;
}
