import { Inject } from '@nestjs/common';
import { DIRECT } from './call.js';
import type { Call } from './call.js';
import type { Coordination } from './coordination.js';
import { COORDINATION, metadata } from './metadata.js';

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- the arguments are those of the user's method
type AsyncMethod = (...args: any[]) => Promise<unknown>;

/** Decorates methods that return a Promise. TypeScript refuses others: what is decorated returns one in any case. */
export type AsyncMethodDecorator = <Method extends AsyncMethod>(
  target: object,
  name: string | symbol,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

type Instance = Readonly<Record<string | symbol, unknown>>;

/** Makes a decorator that runs `around` in place of a method. Nest injects into the class what that needs. */
export function wrapMethod(around: (coordination: Coordination, call: Call) => Promise<unknown>): AsyncMethodDecorator {
  return (target, name, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as AsyncMethod;
    const run = async (instance: Instance, args: readonly unknown[], isTimed: boolean): Promise<unknown> => {
      const coordination = instance[COORDINATION] as Coordination | undefined;
      if (coordination === undefined) {
        throw new Error(
          `${String(name)}() needs the store: let Nest make its class, in an application or a test that imports RaftdbModule.`,
        );
      }
      const work = (): unknown => method.apply(instance, [...args]);
      return around(coordination, {
        method: `${instance.constructor.name}.${String(name)}`,
        args,
        isTimed,
        dueMs: Date.now(),
        work,
      });
    };
    function direct(this: Instance, ...args: unknown[]): Promise<unknown> {
      return run(this, args, false);
    }
    function wrapped(this: Instance, ...args: unknown[]): Promise<unknown> {
      return run(this, args, this[name] === direct);
    }
    // Decorators that come first, such as a @Cron below this one, have left their notes at the method.
    for (const key of metadata.getMetadataKeys(method)) {
      metadata.defineMetadata(key, metadata.getMetadata(key, method), wrapped);
    }
    metadata.defineMetadata(DIRECT, direct, wrapped);
    Object.defineProperty(wrapped, 'name', { value: method.name });
    descriptor.value = wrapped;
    Inject(COORDINATION)(target, COORDINATION);
  };
}
