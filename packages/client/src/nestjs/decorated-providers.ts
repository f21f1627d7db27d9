import { Inject, Injectable, Logger } from '@nestjs/common';
import type { OnApplicationBootstrap, OnModuleInit } from '@nestjs/common';
import { DiscoveryService, LazyModuleLoader, MetadataScanner } from '@nestjs/core';
import { dutiesOf, startupMsMax } from './coordination.js';
import type { Coordination, KeyChange } from './coordination.js';
import { isJob, jobMethodsOf } from './job-methods.js';
import type { Provided } from './job-methods.js';
import { COORDINATION, metadata, ROUTE_METHOD } from './metadata.js';
import { FarthestModule, ShutdownStart } from './shutdown-order.js';
import { attach } from './wrap-method.js';

/** Finds the decorated methods of an application, and delays its startup until they work. */
@Injectable()
export class DecoratedProviders implements OnModuleInit, OnApplicationBootstrap {
  private readonly logger = new Logger('Raftdb');

  constructor(
    @Inject(COORDINATION) private readonly coordination: Coordination,
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(MetadataScanner) private readonly scanner: MetadataScanner,
    @Inject(LazyModuleLoader) private readonly lazyModules: LazyModuleLoader,
    @Inject(FarthestModule) first: FarthestModule,
    @Inject(ShutdownStart) shutdown: ShutdownStart,
  ) {
    // The hooks of other modules close what a job uses. Its errors must count as an interruption by then, not as a failed attempt.
    shutdown.add(() => coordination.jobs.interrupt());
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
    const instances = this.instances();
    this.coordination.jobs.start(instances.flatMap(jobMethodsOf));
    this.warnOfLazyModules(new WeakSet(instances.map(({ instance }) => instance)));
    if (!(await this.coordination.startsInTime(instances.flatMap((each) => [...this.start(each)])))) {
      this.logger.warn(
        `@OnKeyChange or @LeaderOnly is not ready after ${startupMsMax} ms. Starting anyway and retrying in the background.`,
      );
    }
  }

  /** Nest runs no hooks for a module that is loaded later. */
  private warnOfLazyModules(known: WeakSet<object>): void {
    const load = this.lazyModules.load.bind(this.lazyModules);
    this.lazyModules.load = async (...args) => {
      const loaded = await load(...args);
      for (const { instance, methodNames } of this.instances(known)) {
        known.add(instance);
        for (const name of methodNames.filter((each) => needsStart(instance, each))) {
          this.logger.warn(
            `${instance.constructor.name}.${name} is never called: @Job and @OnKeyChange do not work in a lazy module. Import its module at startup.`,
          );
        }
      }
      return loaded;
    };
  }

  private instances(except = new WeakSet<object>()): Provided[] {
    const found = new Map<unknown, Provided>();
    for (const wrapper of [...this.discovery.getProviders(), ...this.discovery.getControllers()]) {
      const instance: unknown = wrapper.instance;
      // An alias has the instance of another provider.
      if (typeof instance === 'object' && instance !== null && !found.has(instance) && !except.has(instance)) {
        found.set(instance, {
          instance: instance as Provided['instance'],
          methodNames: this.scanner.getAllMethodNames(Object.getPrototypeOf(instance) as object),
          isSingleton: wrapper.isDependencyTreeStatic() && !wrapper.isTransient,
        });
      }
    }
    return [...found.values()];
  }

  private *start({ instance, methodNames, isSingleton }: Provided): Generator<Promise<unknown>> {
    for (const name of methodNames) {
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

function needsStart(instance: Provided['instance'], name: string): boolean {
  const method = instance[name];
  return (
    isJob(instance, name) || (typeof method === 'function' && dutiesOf(method).some(({ kind }) => kind === 'changes'))
  );
}
