import { Global, Module } from '@nestjs/common';
import type { DynamicModule } from '@nestjs/common';
import { ENGINE } from './engine.js';
import type { Engine } from './engine.js';
import { ThreadEngine } from './thread-engine.js';
import { Validator } from './validator.js';

/** Validates values against their schemas, by default in a worker thread. */
@Global()
@Module({ providers: [Validator], exports: [Validator] })
export class ValidationModule {
  static register(engine: Engine = new ThreadEngine()): DynamicModule {
    return { module: ValidationModule, providers: [{ provide: ENGINE, useValue: engine }] };
  }
}
