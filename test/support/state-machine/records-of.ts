import type { KeyValueStore } from '../../../src/state-machine/index.js';
import type { KeyspaceParts } from '../../../src/state-machine/keyspace/keyspace-parts.js';
import type { VersionedMap } from '../../../src/state-machine/keyspace/records/versioned-map.js';

/** The private records of a store, for what no command can set up. */
export function recordsOf(store: KeyValueStore): VersionedMap {
  return (Reflect.get(store.read().keyspace, 'parts') as KeyspaceParts).records;
}
