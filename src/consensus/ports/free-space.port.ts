/** The free space for the data of this node. */
export abstract class FreeSpace {
  /** Free bytes where the data are stored; null if that is unknown. Never rejects. */
  abstract bytes(): Promise<number | null>;
}
