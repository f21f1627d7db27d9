/** What the applied log has established for all features. It changes from command to command, so read it at each use. */
export interface LogContext {
  /** See commands/levels.ts. Never falls. */
  readonly level: number;
  /** The highest time of an applied command, in milliseconds of the log. */
  readonly timeMs: number;
}
