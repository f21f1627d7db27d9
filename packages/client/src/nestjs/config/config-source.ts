import type { WatchEvent } from '../../watching/watch.js';

/** The values with which an application starts, and what they were made of. */
export interface StartValues<Values> {
  readonly values: Values;
  /** The document or the tree. */
  readonly stored: unknown;
  /** The keys of which it consists. Absent if the store was unreachable. */
  readonly taken?: ReadonlyMap<string, unknown>;
  /** Why the current document is not in use. Null or absent if it is. */
  readonly error?: unknown;
}

/** The part of a stored configuration that is in use. */
export interface ConfigState<Values> {
  readonly values: Values;
  /** The keys of which the values were made. The map is replaced when they change. */
  readonly taken: ReadonlyMap<string, unknown>;
  /** Why the stored configuration is invalid; null if it is valid. */
  readonly error: unknown;
  readonly withheldKeys: readonly string[];
}

/** Turns the events of a watch into valid values. */
export interface ConfigSource<Values> {
  readonly state: ConfigState<Values>;
  /**
   * Queues an event, in a time that depends only on its size. It may be called during {@link apply}.
   *
   * @returns Whether there is anything to apply.
   */
  add(changed: readonly string[], event: WatchEvent): boolean;
  /** Validates what is queued. Never rejects. */
  apply(): Promise<void>;
}
