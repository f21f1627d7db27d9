import { AsyncLocalStorage } from 'node:async_hooks';
import { copyMetadata, metadata } from './metadata.js';

/** A call of a method. */
export interface Call {
  /** The method with its class: `Reports.send`. */
  readonly method: string;
  readonly args: readonly unknown[];
  /** A timer of `@nestjs/schedule` calls, and nobody waits for the result. */
  readonly isTimed: boolean;
  /** When the method was called, by the wall clock. */
  readonly dueMs: number;
  /** What the method does. */
  readonly work: () => unknown;
}

/** Metadata key that marks the name of a wrapped method on its prototype, where other decorators cannot hide it. */
export const WRAPPED = 'raftdb-client/nestjs/wrapped';

/** Metadata key, on an instance, of the {@link DirectCalls} of a scheduled method. */
const DIRECT_CALLS = 'raftdb-client/nestjs/direct-calls';

/** Follows a call of the application through the decorators of its method, which may be asynchronous. */
type DirectCalls = AsyncLocalStorage<{ isRunning: boolean }>;

/**
 * Lets a scheduled method know whether a timer calls it. `@nestjs/schedule` has taken the method of the class before the application
 * starts. Everybody else finds that of the instance from now on, which marks the call and then runs the same decorators.
 */
export function tellTimersApart(instance: object, name: string, method: (...args: unknown[]) => unknown): void {
  if (
    metadata.getMetadata(WRAPPED, instance, name) !== true ||
    metadata.getMetadata('SCHEDULER_TYPE', method) === undefined
  ) {
    return;
  }
  const calls: DirectCalls = new AsyncLocalStorage();
  async function direct(this: unknown, ...args: unknown[]): Promise<unknown> {
    const call = { isRunning: true };
    try {
      return await calls.run(call, () => method.apply(this, args));
    } finally {
      // A timer that the call has started inherits its context.
      call.isRunning = false;
    }
  }
  copyMetadata(method, direct);
  metadata.defineMetadata(DIRECT_CALLS, calls, instance, name);
  Reflect.defineProperty(instance, name, { value: direct, configurable: true, writable: true });
}

/** Whether a timer has made the current call of this method. */
export function isTimedCall(instance: object, name: string | symbol): boolean {
  const calls = metadata.getMetadata(DIRECT_CALLS, instance, name) as DirectCalls | undefined;
  return calls !== undefined && calls.getStore()?.isRunning !== true;
}
