/** What some keys take. Bytes count as for the quota. */
export interface Usage {
  readonly keys: number;
  readonly bytes: number;
}

export interface FolderUsage extends Usage {
  readonly prefix: string;
}

/** The response of `GET /usage`. Its own `keys` and `bytes` are those of the whole prefix. */
export interface UsageReport extends FolderUsage {
  /** The largest folders directly under the prefix, largest first. */
  readonly folders: readonly FolderUsage[];
  /** Of all such folders, also those that are not listed. */
  readonly folderCount: number;
  /** The token may read only a part of the prefix, and only that part is counted. */
  readonly partial: boolean;
}

/** Bounds the keys with a prefix. Null stands for no bound, but a limit has at least one. */
export interface PrefixLimit {
  readonly prefix: string;
  readonly maxBytes: number | null;
  readonly maxKeys: number | null;
  /** The Helm chart has set it, and removes it once its values no longer list it. */
  readonly managed: boolean;
}

export interface LimitStatus extends PrefixLimit, Usage {
  /** Whether the usage is above the limit. */
  readonly exceeded: boolean;
}

export interface LimitList {
  readonly limits: readonly LimitStatus[];
}
