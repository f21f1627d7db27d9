/** The size of the data of this node. */
export abstract class StoredSize {
  /** Bytes of log and snapshots where they are stored; null if that is unknown. Never rejects. */
  abstract bytes(): Promise<number | null>;
}
