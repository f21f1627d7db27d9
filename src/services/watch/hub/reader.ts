/** What is in some events. */
export interface EventsInfo {
  /** `gone`: changes are missing, since the history does not reach back so far. `end`: nothing follows. */
  readonly kind: 'changes' | 'progress' | 'gone' | 'end';
  /** The id of the last event; null: it has none, since more follows that belongs to it. */
  readonly lastId: number | null;
}

/** Where the events of a reader go. */
export interface EventSink {
  /**
   * Writes whole events.
   *
   * @returns Whether more may be written. If not, the owner calls `WatchHub.resume` once there is room.
   */
  write(bytes: Uint8Array, info: EventsInfo): boolean;
  /**
   * Whether the next events must not be made yet, for lack of memory. If so, the owner calls `WatchHub.resume` later.
   *
   * @param isBehind - Whether the reader catches up, so that a large batch is likely.
   */
  mustWait?(isBehind: boolean): boolean;
  /** Ends the answer after what was written. */
  end(): void;
}

/** One reader of the changes. */
export class Reader {
  /** When something was last written to it. */
  writtenMs = 0;
  /** `historyWritten` of the store at that time. */
  writtenMark = 0;
  /** The last id that was written to it; 0: none. */
  lastId = 0;

  constructor(readonly sink: EventSink) {}
}
