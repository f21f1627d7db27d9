import 'reflect-metadata';
import type { ConsoleLogger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { AppModule } from '../app.module.js';
import type { NodeOverrides } from '../app.module.js';
import type { Settings } from '../platform/config/table/settings.js';
import { HttpAdapter } from '../http/http-adapter.js';
import { RequestPipeline } from '../http/request-pipeline.js';
import type { TelemetryFactory } from '../http/request-pipeline.js';
import type { NodeTls } from '../platform/tls/node-tls.js';

export interface NodeSurroundings {
  readonly logger: ConsoleLogger;
  readonly tls: NodeTls;
  readonly overrides?: NodeOverrides;
  /** Default: requests are neither logged nor traced. */
  readonly telemetry?: TelemetryFactory;
}

/** The application of a node. It neither listens nor touches any data yet. */
export async function createNode(
  settings: Settings,
  { logger, tls, overrides, telemetry }: NodeSurroundings,
): Promise<NestFastifyApplication> {
  const options = { abortOnError: false, logger };
  const root = AppModule.register(settings, tls, overrides);
  const adapter = new HttpAdapter(settings, tls);
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest reads a plain object
  const app = await NestFactory.create<NestFastifyApplication>(root, adapter, options);
  await app.get(RequestPipeline).install(telemetry);
  return app;
}
