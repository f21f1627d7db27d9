/** Names the application's links and its clock. */
export const applicationName = 'app';

/** Prefix of its keys, whose writes are not in the history. */
export const applicationPrefix = 'app/';

/** Has a schema that requires digits. The checks of watches expect every value to be a string. */
export const counterKey = `${applicationPrefix}counter`;

export const activities = ['put', 'get', 'update', 'invalid put', 'lock', 'watch'] as const;

export type Activity = (typeof activities)[number];

/** How one step of the application ended. */
export interface Step {
  readonly activity: Activity;
  /** By the monotonic clock of the machine. */
  readonly endMs: number;
  /** Null: it succeeded. */
  readonly error: string | null;
  /** The address that last responded. */
  readonly endpoint: string;
}
