import { AsyncLocalStorage } from 'node:async_hooks';
import { Logger } from '@nestjs/common';
import { messageOf } from '../message-of.js';
import { isLocalShutdown } from '../requests/verdict.js';
import { copyMetadata, metadata, SCHEDULER_TYPE } from './metadata.js';

/** A call of a method. */
export interface Call {
  /** The method with its class: `Reports.send`. */
  readonly method: string;
  readonly args: readonly unknown[];
  /** A timer calls, by `@nestjs/schedule` or {@link scheduled}, and nobody waits for the result. */
  readonly isTimed: boolean;
  /** Neither the scheduler nor a method that it runs has made the call. */
  readonly isManual: boolean;
  /** When the method was called, by the wall clock. */
  readonly dueMs: number;
  /** What the method does. */
  readonly work: () => unknown;
}

type Instance = Readonly<Record<string, unknown>>;
type Method = (...args: unknown[]) => unknown;

/** The provider of `@nestjs/schedule` (versions 3 to 12) that registers `instance[name]` if it has a schedule. */
interface ScheduleExplorer {
  lookupSchedulers(instance: Instance, name: string): unknown;
}

/** One call by the scheduler. */
interface Tick {
  readonly instance: object;
  readonly name: string;
  /** The decorators that the call has passed. What reaches one again is another call, such as a recursive one. */
  readonly passed: Set<object>;
}

/** Follows a call through the other decorators of its method, which may be asynchronous. */
const ticks = new AsyncLocalStorage<Tick>();

const logger = new Logger('Raftdb');

/**
 * Returns the callback for a `CronJob` that you add at run time. It calls the method as `@Cron` does: in an outage, the
 * call is skipped or, with `oncePer`, postponed. The callback logs errors instead of rejecting, because an unhandled
 * rejection would end the process.
 *
 * ```ts
 * registry.addCronJob('report', new CronJob(time, scheduled(this, 'sendReport'), null, true));
 * ```
 */
export function scheduled<Name extends string, Args extends unknown[]>(
  instance: Readonly<Record<Name, (...args: Args) => unknown>>,
  name: Name,
  ...args: Args
): () => Promise<void> {
  return async () => {
    try {
      await runTick(instance, name, () => instance[name](...args));
    } catch (error) {
      const stack = error instanceof Error ? error.stack : undefined;
      logger.error(`${instance.constructor.name}.${name} failed: ${messageOf(error)}`, stack);
    }
  };
}

/**
 * Marks the calls of the scheduler, which alone may be skipped or postponed without an error. Routers and message handlers take the
 * same function from a class as the scheduler does, so the mark is added where the scheduler takes it.
 */
export class ScheduledCalls {
  /** If the provider is the scheduler's explorer, it registers marked methods from now on. */
  intercept(provider: unknown): void {
    if (!isExplorer(provider)) {
      return;
    }
    const register = provider.lookupSchedulers.bind(provider);
    provider.lookupSchedulers = (instance, name) => {
      const method = instance[name];
      if (typeof method !== 'function' || metadata.getMetadata(SCHEDULER_TYPE, method) === undefined) {
        return register(instance, name);
      }
      const value = this.marked(instance, name, method as Method);
      return register(Object.create(instance, { [name]: { value } }) as Instance, name);
    };
  }

  /** Notes that a call has reached a decorator of this method. @returns Who made it. */
  enter(instance: object, name: string | symbol, decorator: object): Pick<Call, 'isTimed' | 'isManual'> {
    const tick = ticks.getStore();
    const isTimed = tick?.instance === instance && tick.name === name && !tick.passed.has(decorator);
    if (isTimed) {
      tick.passed.add(decorator);
    }
    return { isTimed, isManual: tick === undefined };
  }

  private marked(instance: Instance, name: string, method: Method): Method {
    const marked = (...args: unknown[]): Promise<unknown> =>
      runTick(instance, name, () => method.apply(instance, args));
    copyMetadata(method, marked);
    return Object.defineProperty(marked, 'name', { value: method.name });
  }
}

async function runTick(instance: object, name: string, call: () => unknown): Promise<unknown> {
  try {
    return await ticks.run({ instance, name, passed: new Set() }, call);
  } catch (error) {
    if (!isLocalShutdown(error)) {
      throw error;
    }
    logger.warn(`${instance.constructor.name}.${name} did not finish, because the application is shutting down.`);
    return undefined;
  }
}

/** The package does not export the class. The prototype is inspected, because a mock may claim to have every method. */
function isExplorer(provider: unknown): provider is ScheduleExplorer {
  return (
    typeof provider === 'object' && provider !== null && 'lookupSchedulers' in (Object.getPrototypeOf(provider) ?? {})
  );
}
