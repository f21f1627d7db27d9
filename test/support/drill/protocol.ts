/** The first line of the application's standard input. */
export interface Setup {
  /** The URLs that the application uses. */
  readonly endpoints: readonly string[];
  /** Further URLs at which an anonymous client could find a node. */
  readonly otherUrls: readonly string[];
  readonly ca: string;
  readonly token: string;
}

/** What the application has seen so far. It prints this for every further line of input. */
export interface Observations {
  /** Each price that its live configuration has changed to. */
  readonly prices: number[];
  /** Of the lock that it keeps, one for each time that it has become the leader. */
  readonly leaderFences: number[];
  /** Of the lock that it acquires over and over. */
  readonly jobFences: number[];
  /** How often a read of the configuration got each HTTP status, without a token and with the application's. */
  readonly statuses: Record<'anonymous' | 'authorized', Record<string, number>>;
}

export const configKey = 'production/flags';
