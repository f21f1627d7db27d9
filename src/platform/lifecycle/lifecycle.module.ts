import { Global, Module } from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';
import { NodeLifecycle } from './node-lifecycle.js';
import { TaskRunner } from './task-runner.js';

/** The phase of the node and the runner of its periodic tasks, for all modules. */
@Global()
@Module({ imports: [DiscoveryModule], providers: [NodeLifecycle, TaskRunner], exports: [NodeLifecycle, TaskRunner] })
export class LifecycleModule {}
