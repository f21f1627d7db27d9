/** The fields that clients read of the responses about the cluster. The schemas in cluster/ describe all fields. */

export interface Member {
  readonly id: string;
  readonly httpAddr: string;
  readonly raftAddr: string;
  readonly voter: boolean;
}

/** Null fields are known only to the leader, which did not respond. */
export interface MemberState extends Member {
  readonly role: 'leader' | 'follower' | 'learner';
  readonly lagEntries: number | null;
  readonly lastContactMs: number | null;
  readonly healthy: boolean | null;
}

export interface QuotaUsage {
  readonly usedBytes: number;
  readonly limitBytes: number;
  /** The member with the lowest limit; null while each node enforces its own. */
  readonly limitedBy: string | null;
}

/** `GET /cluster`. */
export interface Cluster {
  readonly clusterId: string | null;
  /** The node that responds. */
  readonly nodeId: string;
  readonly leaderId: string | null;
  readonly term: number;
  readonly level: number;
  readonly levelHeldBackBy: readonly string[];
  readonly revision: number;
  readonly quota: QuotaUsage;
  /** False if a client needs no token. */
  readonly tokensRequired: boolean;
  readonly failuresTolerated: number | null;
  readonly members: readonly MemberState[];
  readonly changes: readonly { readonly id: string | null; readonly detail: string }[];
  readonly alarms: readonly { readonly code: string; readonly members: readonly string[]; readonly detail: string }[];
}

/** A fault in something that one member depends on. Unlike an alarm, it is no reason to stop a rollout. */
export interface Warning {
  readonly code: string;
  readonly member: string;
  readonly detail: string;
}

/** What the stored data of a member can still reveal. */
export interface StorageProtection {
  /** The id of their key; null if they are not encrypted. */
  readonly encryptionKey: string | null;
  /** The latest erase that has left its log and its snapshots. */
  readonly erasedIndex: number;
  /** Whether free space waits to be scrubbed. */
  readonly hasRemnants: boolean;
  /** Whether such data stay until an operator follows the warning `REMNANTS`. A member of 0.8.0 does not say. */
  readonly needsOperator?: boolean | undefined;
}

export interface MemberProtection extends StorageProtection {
  readonly member: string;
}

/** `GET /cluster/warnings`. */
export interface ClusterWarnings {
  readonly warnings: readonly Warning[];
  /** The members that did not report. */
  readonly unchecked: readonly string[];
  /** Of the members that have reported, and have loaded their data. */
  readonly storage: readonly MemberProtection[];
}

/** The members after a change. */
export interface Membership {
  readonly clusterId: string;
  readonly members: readonly Member[];
}

/** `POST /cluster/leader`. */
export interface Leader {
  readonly leaderId: string;
  readonly term: number;
}

/** `GET /status`. */
export interface NodeStatus {
  readonly version: string;
  readonly uptimeSeconds: number;
  /** Its wall clock, in ISO 8601. */
  readonly time: string;
  readonly warnings: readonly Warning[];
  /** As in {@link Cluster}. */
  readonly tokensRequired: boolean;
  readonly memory: { readonly rssBytes: number; readonly limitBytes: number };
  readonly node: {
    readonly id: string;
    readonly clusterId: string | null;
    readonly phase: string;
    /** Why the storage failed or is unavailable. */
    readonly failure: string | null;
    /** How the cluster excluded this node. */
    readonly exclusion: string | null;
  };
  readonly raft: { readonly role: string };
  readonly log: { readonly bytes: number };
  readonly storage: StorageProtection & {
    readonly usedBytes: number | null;
    readonly freeBytes: number | null;
    readonly isFull: boolean;
  };
  readonly events: readonly { readonly time: string; readonly text: string }[];
}

/** `GET /cluster/founding`. */
export interface BootstrapReport {
  readonly nodeId: string;
  readonly expect: number;
  /** Each is a node id and an instance id. */
  readonly sees: readonly string[];
}

/** `GET /cluster/recovery`. */
export interface Recovery {
  readonly isQuorumLost: boolean;
  /** The survivor to recover from; readonly null: none yet. */
  readonly choose: string | null;
  readonly advice: string;
  readonly members: readonly {
    readonly id: string;
    readonly state: string;
    readonly lastTerm: number | null;
    readonly lastIndex: number | null;
  }[];
}
