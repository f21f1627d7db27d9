import { Global, Module } from '@nestjs/common';
import { NodeLifecycle } from './node-lifecycle.js';

/** The phase of the node, for all modules. */
@Global()
@Module({ providers: [NodeLifecycle], exports: [NodeLifecycle] })
export class LifecycleModule {}
