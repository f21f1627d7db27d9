import type { Dialect } from '../load/requests.js';

/** Something that is measured. */
export interface System {
  readonly name: string;
  readonly dialect: Dialect;
  /** Without a slash at the end; the current leader comes first. */
  urls(): Promise<readonly string[]>;
  /** Of all its processes. */
  readonly pids: readonly number[];
  /** Ends them and removes what they stored. */
  stop(): Promise<void>;
}
