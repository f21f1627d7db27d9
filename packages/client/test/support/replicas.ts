import { Module } from '@nestjs/common';
import type { INestApplicationContext, Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { ClientOptions } from '../../src/index.js';
import { RaftdbModule } from '../../src/nestjs/index.js';
import { ManualScheduler } from './scheduler.js';

@Module({})
class ReplicaModule {}

const apps: INestApplicationContext[] = [];

/** Starts an application with one provider, and returns that. */
export async function startReplica<Service>(service: Type<Service>, options: ClientOptions): Promise<Service> {
  const root = {
    module: ReplicaModule,
    imports: [RaftdbModule.forRoot(options), ManualScheduler],
    providers: [service],
  };
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest reads a plain object
  const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  apps.push(app);
  return app.get(service);
}

export async function closeReplicas(): Promise<void> {
  await Promise.all(apps.splice(0).map((app) => app.close()));
}
