import { loadState } from '../../../src/consensus/start/load-state.js';
import type { LoadedState, Stores } from '../../../src/consensus/start/load-state.js';
import { decodeConfiguration } from '../../../src/raft/index.js';
import type { DurableState, Member } from '../../../src/raft/index.js';
import { KeyValueStore, schemaLevel } from '../../../src/state-machine/index.js';
import type { RangeItem, Schema, Token } from '../../../src/state-machine/index.js';
import type { AnsweredRequest } from './story.js';
import { kept } from '../kept.js';
import type { Kept } from '../kept.js';

/** The state that the data of each node of a cluster lead to. */
export interface GoldenState {
  readonly clusterId: string;
  readonly revision: number;
  readonly checksum: string;
  readonly idempotencyEntries: number;
  readonly members: readonly Member[];
  /** Each value is a JSON text. That of bytes is a base64 string. */
  readonly keys: readonly Kept<RangeItem>[];
  /** Missing below level 6. */
  readonly schemas?: readonly Schema[];
  /** Missing below level 6. */
  readonly boundTokens?: readonly Token[];
}

/** What is kept of one node beside the state. */
export interface GoldenNode {
  readonly id: string;
  readonly instanceId: string;
  readonly bootNumber: number;
  readonly snapshotIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly currentTerm: number;
  readonly votedFor: string | null;
  readonly commitIndex: number;
}

/** Data of the nodes of one cluster, with what they hold. */
export interface GoldenCluster {
  readonly state: GoldenState;
  readonly nodes: readonly GoldenNode[];
  /** Whoever repeats them gets these answers again. */
  readonly requests: readonly AnsweredRequest[];
}

/** What was made by one version: `expected.json` beside the data. */
export interface GoldenVersion {
  readonly version: string;
  /** Missing for level 0. Data with a level have tokens, leases and locks, and `alone.backup` beside them. */
  readonly level?: number;
  readonly sqlite: GoldenCluster;
  readonly alone: GoldenCluster;
  readonly postgres: GoldenCluster;
  /** Two single nodes in the folder `encrypted`, and the key of their data. Missing before 0.8.0. */
  readonly encrypted?: { readonly key: string; readonly alone: GoldenCluster; readonly postgres: GoldenCluster };
}

/** What the data of a node hold. */
export async function readBack(
  stores: Stores,
  id: string,
): Promise<{ readonly node: GoldenNode; readonly state: GoldenState }> {
  const { store, identity, durable } = await replayStored(stores, id);
  const { instanceId, bootNumber, clusterId } = identity;
  return {
    node: { id, instanceId, bootNumber, ...placeOf(durable) },
    state: {
      clusterId: clusterId ?? '',
      revision: store.revision(),
      checksum: store.checksum(),
      idempotencyEntries: store.peek().idempotency.entryCount,
      members: membersOf(durable),
      ...contentsOf(store),
    },
  };
}

/** Opens the data of a node as a start does and applies what its log holds: all of it was committed. */
export async function replayStored(
  stores: Stores,
  id: string,
): Promise<LoadedState & { readonly store: KeyValueStore }> {
  const store = new KeyValueStore();
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- a port is a shape, as for Nest
  const loaded = await loadState(stores, store, id);
  const snapshotIndex = loaded.durable.snapshot?.lastIncludedIndex ?? 0;
  for (const { index, kind, timeMs, data } of loaded.durable.entries) {
    if (kind === 'command' && index > snapshotIndex) {
      store.apply({ index, timeMs, data });
    }
  }
  return { ...loaded, store };
}

export function contentsOf(store: KeyValueStore): Pick<GoldenState, 'keys' | 'schemas' | 'boundTokens'> {
  const { keyspace, schemas, auth } = store.read();
  const keys = keyspace.current
    .list({ prefix: '', after: null, limit: 10_000 })
    .items.map((item) =>
      item.isBytes === true ? { ...item, value: `"${Buffer.from(item.value).toString('base64')}"` } : kept(item),
    );
  const boundTokens = [...auth.tokens.all()].filter(({ binding }) => binding !== undefined);
  return store.level < schemaLevel ? { keys } : { keys, schemas: schemas.table.all, boundTokens };
}

function placeOf({ snapshot, entries, hardState }: DurableState): Omit<GoldenNode, 'id' | 'instanceId' | 'bootNumber'> {
  const { lastIncludedIndex, lastIncludedTerm } = snapshot ?? { lastIncludedIndex: 0, lastIncludedTerm: 0 };
  const last = entries.at(-1) ?? { index: lastIncludedIndex, term: lastIncludedTerm };
  const firstIndex = entries[0]?.index ?? lastIncludedIndex + 1;
  return { snapshotIndex: lastIncludedIndex, firstIndex, lastIndex: last.index, lastTerm: last.term, ...hardState };
}

function membersOf({ snapshot, entries }: DurableState): readonly Member[] {
  const changed = entries.findLast(({ kind }) => kind === 'configuration');
  const configuration = changed === undefined ? snapshot?.configuration : decodeConfiguration(changed.data);
  return configuration?.members ?? [];
}
