import { metadata } from './metadata.js';

/** A call of a method. */
export interface Call {
  /** The method with its class: `Reports.send`. */
  readonly method: string;
  readonly args: readonly unknown[];
  /** A timer of `@nestjs/schedule` calls, and nobody waits for the result. */
  readonly isTimed: boolean;
  /** When the method was called, by `Date.now()`. */
  readonly dueMs: number;
  /** What the method does. */
  readonly work: () => unknown;
}

/** Metadata key of what the application calls in place of a scheduled method: see {@link tellTimersApart}. */
export const DIRECT = 'raftdb-client/nestjs/direct';

/**
 * Lets a scheduled method know whether a timer calls it. `@nestjs/schedule` has taken the method of the class before the application
 * starts. Everybody else finds that of the instance from now on.
 */
export function tellTimersApart(instance: object, name: string, method: object): void {
  const direct = metadata.getMetadata(DIRECT, method);
  if (direct !== undefined && metadata.getMetadata('SCHEDULER_TYPE', method) !== undefined) {
    Reflect.defineProperty(instance, name, { value: direct, configurable: true, writable: true });
  }
}
