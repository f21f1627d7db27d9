import 'reflect-metadata';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConsoleLogger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { AppModule } from '../app.module.js';
import type { Settings } from '../config/table/settings.js';
import type { Ground } from '../consensus/consensus.module.js';
import { Readiness } from '../http/routes/health/readiness.js';
import { configureHttp } from '../http/configure-http.js';
import { createHttpAdapter } from '../http/http-adapter.js';
import { NodeLifecycle } from '../lifecycle/node-lifecycle.js';
import type { NodeTls } from '../tls/node-tls.js';

/** Milliseconds between two checks whether a starting node can serve. The pauses grow. */
const readinessPauseMinMs = 10;
const readinessPauseMaxMs = 500;

export interface NodeSurroundings {
  readonly logger: ConsoleLogger;
  readonly tls: NodeTls;
  /** Default: what the settings name. */
  readonly ground?: Ground;
  /** Adds hooks that run before the checks of each request. */
  readonly prepare?: (app: NestFastifyApplication) => Promise<void>;
}

/** The application of a node. It neither listens nor touches any data yet. */
export async function createNode(
  settings: Settings,
  { logger, tls, ground, prepare }: NodeSurroundings,
): Promise<NestFastifyApplication> {
  const options = { abortOnError: false, logger };
  const root = AppModule.register(settings, tls, ground);
  const adapter = createHttpAdapter(settings, tls);
  // eslint-disable-next-line @typescript-eslint/no-unsafe-class-instance-assignment -- Nest reads a plain object
  const app = await NestFactory.create<NestFastifyApplication>(root, adapter, options);
  await prepare?.(app);
  configureHttp(app);
  return app;
}

/**
 * Waits until the node can answer requests. No event tells when it has caught up, so this asks repeatedly.
 *
 * @returns Whether it can; false if it is stopping.
 */
export async function untilServing(app: NestFastifyApplication): Promise<boolean> {
  const [readiness, lifecycle] = [app.get(Readiness), app.get(NodeLifecycle)];
  for (let pauseMs = readinessPauseMinMs; !(await readiness.checks()).every(({ ok }) => ok); pauseMs *= 1.1) {
    if (lifecycle.phase === 'stopping' || lifecycle.phase === 'failed') {
      return false;
    }
    await sleep(Math.min(readinessPauseMaxMs, pauseMs));
  }
  return true;
}
