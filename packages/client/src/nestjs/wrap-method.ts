import { Inject, Optional } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import type { Call } from './call.js';
import { Coordination } from './coordination.js';
import { COORDINATION, copyMetadata, IS_WRAPPED, metadata } from './metadata.js';

// oxlint-disable-next-line typescript/no-explicit-any -- the arguments are those of the user's method
type AsyncMethod = (...args: any[]) => Promise<unknown>;

/** Decorates methods that return a Promise. TypeScript refuses others: what is decorated returns one in any case. */
export type AsyncMethodDecorator = <Method extends AsyncMethod>(
  target: object,
  name: string | symbol,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

type Instance = Readonly<Record<string | symbol, unknown>>;

/** Property that receives the client. It is declared on the prototype of every class with a wrapped method. */
const CLIENT = Symbol.for('RaftdbClient of raftdb-client/nestjs');

/** For instances that have a client but no `RaftdbModule`. */
const standalone = new WeakMap<object, Coordination>();

/**
 * Makes `@WithLock` and `@LeaderOnly` work in an object that was created with `new` rather than through Nest.
 *
 * @param client - A client, or a mock of one.
 */
export function attachClient<Service extends object>(instance: Service, client: object): Service {
  return Object.assign(instance, { [CLIENT]: client });
}

/** Connects a provider to its application if it has wrapped methods. @returns The provider. */
export function attach(instance: unknown, coordination: Coordination): unknown {
  if (typeof instance === 'object' && instance !== null && CLIENT in (Object.getPrototypeOf(instance) ?? {})) {
    Reflect.set(instance, COORDINATION, coordination);
  }
  return instance;
}

/** Makes a decorator that runs `around` in place of a method. Nest injects into the class what that needs. */
export function wrapMethod(around: (coordination: Coordination, call: Call) => Promise<unknown>): AsyncMethodDecorator {
  return (target, name, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as AsyncMethod;
    async function wrapped(this: Instance, ...args: unknown[]): Promise<unknown> {
      const coordination = coordinationOf(this, String(name));
      return around(coordination, {
        method: `${this.constructor.name}.${String(name)}`,
        args,
        ...coordination.scheduled.enter(this, name, wrapped),
        dueMs: coordination.runtime.dateMs(),
        work: () => method.apply(this, args),
      });
    }
    copyMetadata(method, wrapped);
    metadata.defineMetadata(IS_WRAPPED, true, wrapped);
    Object.defineProperty(wrapped, 'name', { value: method.name });
    descriptor.value = wrapped;
    Reflect.defineProperty(target, CLIENT, { value: undefined, writable: true });
    // A unit test provides only the client. An application with neither fails at startup.
    Inject(RaftdbClient)(target, CLIENT);
    Inject(COORDINATION)(target, COORDINATION);
    Optional()(target, COORDINATION);
  };
}

function coordinationOf(instance: Instance, method: string): Coordination {
  const injected = instance[COORDINATION] as Partial<Coordination> | undefined;
  // `useMocker` of @nestjs/testing injects a mock here too.
  if (typeof injected?.locks === 'object') {
    return injected as Coordination;
  }
  const client = instance[CLIENT] as RaftdbClient | undefined;
  if (client === undefined) {
    throw new Error(
      `${method}() has no client. Provide its class in an initialized application that imports RaftdbModule, or call attachClient(instance, client).`,
    );
  }
  const coordination = standalone.get(client) ?? new Coordination(client);
  standalone.set(client, coordination);
  return coordination;
}
