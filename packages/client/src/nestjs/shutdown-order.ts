import { Inject, Injectable, Module } from '@nestjs/common';
import type { OnApplicationShutdown, OnModuleDestroy, OnModuleInit } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { RaftdbError } from '../errors.js';

/** The reason of the signals that abort when the application shuts down. */
export function shutdownError(): RaftdbError {
  return new RaftdbError('The application is shutting down.', { code: 'SHUTTING_DOWN', status: null });
}

/**
 * A module at one end of the order of lifecycle hooks.
 *
 * Nest orders hooks by a module's distance from the root. Nest 10 shuts the nearest module down last, and later versions the farthest,
 * so there is one module at each end. `RaftdbModule` cannot move there itself: with Nest 10 it would also be initialized last.
 */
abstract class OutermostModule implements OnModuleDestroy, OnApplicationShutdown {
  /** Runs in this module's first shutdown hook. */
  onDestroy: (() => Promise<void>) | undefined;
  private readonly deferred: (() => Promise<void>)[] = [];

  constructor(modules: ModulesContainer, distance: number) {
    for (const module of modules.values()) {
      if (module.metatype === this.constructor) {
        module.distance = distance;
        // Recent versions of Nest 12 sort by this first.
        Object.defineProperty(module, 'hooksPriority', {
          get: () => distance,
          set: () => {
            // Nest assigns one to each module that a global one injects from.
          },
        });
      }
    }
  }

  /** Runs `work` in this module's shutdown hook, unless that is over. */
  defer(work: () => Promise<void>): void {
    this.deferred.push(work);
  }

  async onModuleDestroy(): Promise<void> {
    await this.onDestroy?.();
  }

  async onApplicationShutdown(): Promise<void> {
    await Promise.all(this.deferred.splice(0).map((work) => work()));
  }
}

/** Shuts down last with Nest 10. */
@Module({ exports: [NearestModule] })
export class NearestModule extends OutermostModule {
  constructor(@Inject(ModulesContainer) modules: ModulesContainer) {
    super(modules, -Infinity);
  }
}

/** Is initialized first. Shuts down last since Nest 11, where global modules have the distance `Number.MAX_VALUE`. */
@Module({ exports: [FarthestModule] })
export class FarthestModule extends OutermostModule implements OnModuleInit {
  private readonly preparations: (() => void)[] = [];

  constructor(@Inject(ModulesContainer) modules: ModulesContainer) {
    super(modules, Infinity);
  }

  /** Runs `prepare` when all providers exist, before the `onModuleInit` hooks of other modules. */
  beforeInit(prepare: () => void): void {
    this.preparations.push(prepare);
  }

  onModuleInit(): void {
    for (const prepare of this.preparations.splice(0)) {
      prepare();
    }
  }
}

/** Runs work before the shutdown hooks of all other modules, while the application is still whole. */
@Injectable()
export class ShutdownStart {
  private readonly work: (() => Promise<void>)[] = [];

  constructor(@Inject(NearestModule) nearest: NearestModule, @Inject(FarthestModule) farthest: FarthestModule) {
    // One of the two comes first, and the other finds nothing left.
    for (const module of [nearest, farthest]) {
      module.onDestroy = async () => {
        await Promise.all(this.work.splice(0).map((work) => work()));
      };
    }
  }

  add(work: () => Promise<void>): void {
    this.work.push(work);
  }
}
