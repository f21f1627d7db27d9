import { Inject, Injectable, Logger } from '@nestjs/common';
import type { OnApplicationBootstrap, OnModuleInit } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';
import { dutiesOf, startupMsMax } from './coordination.js';
import type { Coordination, KeyChange } from './coordination.js';
import { COORDINATION, metadata } from './metadata.js';
import { FarthestModule } from './shutdown-order.js';
import { attach } from './wrap-method.js';

type Instance = Readonly<Record<string, unknown>>;

/** Metadata key under which `@Get`, `@Post` and the like store the HTTP method of a route. */
const ROUTE_METHOD = 'method';

/** Finds the decorated methods of an application, and delays its startup until they work. */
@Injectable()
export class DecoratedProviders implements OnModuleInit, OnApplicationBootstrap {
  private readonly logger = new Logger('Raftdb');

  constructor(
    @Inject(COORDINATION) private readonly coordination: Coordination,
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(MetadataScanner) private readonly scanner: MetadataScanner,
    @Inject(FarthestModule) first: FarthestModule,
  ) {
    // The scheduler collects its methods in its own `onModuleInit`, which may precede that of this provider.
    first.beforeInit(() => {
      for (const { instance } of discovery.getProviders()) {
        coordination.scheduled.intercept(instance);
      }
    });
  }

  /** Nest injects no properties into the results of `useFactory` and `useValue`. */
  onModuleInit(): void {
    for (const wrapper of this.discovery.getProviders()) {
      for (const host of [wrapper, ...wrapper.getStaticTransientInstances()]) {
        attach(host?.instance, this.coordination);
      }
      if (wrapper.isFactory && (wrapper.isTransient || !wrapper.isDependencyTreeStatic())) {
        const factory = wrapper.metatype as (...args: unknown[]) => unknown;
        wrapper.metatype = async (...args: unknown[]) => attach(await factory(...args), this.coordination);
      }
    }
  }

  async onApplicationBootstrap(): Promise<void> {
    const starts = new Map<unknown, Promise<unknown>[]>();
    for (const wrapper of [...this.discovery.getProviders(), ...this.discovery.getControllers()]) {
      const instance: unknown = wrapper.instance;
      // An alias has the instance of another provider.
      if (typeof instance === 'object' && instance !== null && !starts.has(instance)) {
        starts.set(instance, [
          ...this.start(instance as Instance, wrapper.isDependencyTreeStatic() && !wrapper.isTransient),
        ]);
      }
    }
    if (!(await this.coordination.startsInTime([...starts.values()].flat()))) {
      this.logger.warn(
        `@OnKeyChange or @LeaderOnly is not ready after ${startupMsMax} ms. Starting anyway and retrying in the background.`,
      );
    }
  }

  /** @param isSingleton - Otherwise there is no instance yet that could receive changes, only one with the methods of the class. */
  private *start(instance: Instance, isSingleton: boolean): Generator<Promise<unknown>> {
    for (const name of this.scanner.getAllMethodNames(Object.getPrototypeOf(instance) as object)) {
      const method = instance[name];
      if (typeof method !== 'function') {
        continue;
      }
      for (const duty of dutiesOf(method)) {
        const who = `${instance.constructor.name}.${name}`;
        if (duty.kind === 'leader') {
          this.warnIfRoute(method, who);
          yield this.coordination.join(duty);
        } else if (isSingleton) {
          yield this.coordination.tellChanges(duty, who, (method as (change: KeyChange) => unknown).bind(instance));
        } else {
          this.logger.warn(`${who} receives no changes: @OnKeyChange requires a singleton provider.`);
        }
      }
    }
  }

  private warnIfRoute(method: object, who: string): void {
    if (metadata.getMetadata(ROUTE_METHOD, method) !== undefined) {
      this.logger.warn(
        `${who} is a route with @LeaderOnly, so a replica that is not the leader reports success without running it. Use @WithLock instead.`,
      );
    }
  }
}
