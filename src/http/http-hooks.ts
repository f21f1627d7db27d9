import { Injectable, Logger } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { assert } from '../lib/assert.js';
import { ThrottledLogger } from '../lib/throttled-logger.js';
import { Metrics } from '../metrics/metrics.js';
import { LagMonitor } from '../services/health/lag-monitor.js';
import type { Telemetry } from '../telemetry/telemetry.js';
import { isBodyText } from './responses/http-response.js';
import { whenCapacity } from './responses/backpressure.js';
import type { ResponseSender } from './responses/response-sender.js';
import { HttpAdapter } from './http-adapter.js';
import { RequestChecks } from './request-checks.js';
import { RequestObserver } from './hooks/telemetry.js';

/** Label for paths without a route. The path itself would create a series for each typing error. */
const NO_ROUTE = 'none';

/** The entry point supplies it, so that the test server's bundle has no telemetry. Null: requests are neither logged nor traced. */
export type TelemetryFactory = (metrics: Metrics) => Promise<Telemetry | null>;

/** The Fastify hooks around every request: telemetry, checks and metrics. */
@Injectable()
export class HttpHooks {
  constructor(
    private readonly host: HttpAdapterHost,
    private readonly observer: RequestObserver,
    private readonly checks: RequestChecks,
    private readonly metrics: Metrics,
    private readonly lag: LagMonitor,
  ) {}

  /** Call it once, before the application has routes. Nest registers those before `onModuleInit`, which is therefore too late. */
  async install(startTelemetry?: TelemetryFactory): Promise<void> {
    const adapter = this.host.httpAdapter;
    assert(adapter instanceof HttpAdapter, 'the application is created with createHttpAdapter');
    const telemetry = (await startTelemetry?.(this.metrics)) ?? null;
    if (telemetry !== null) {
      // First, so that the checks are timed.
      this.observer.install(adapter, telemetry);
    }
    this.checks.install(adapter);
    // A load balancer picks a node for each connection, so a client that kept its own would be refused for good.
    adapter.sender.closeWhile((status) => (status === 503 || status === 504) && !this.lag.isCurrent);
    observeBudgets(adapter, this.metrics);
    observeResponses(adapter.getInstance(), adapter.sender, this.metrics);
  }
}

function observeBudgets({ budgets }: HttpAdapter, metrics: Metrics): void {
  const log = new ThrottledLogger(new Logger('Http'), performance);
  for (const [direction, budget] of Object.entries(budgets)) {
    metrics.httpSlowClients.inc({ direction }, 0);
    metrics.onScrape(() => {
      metrics.httpBytesInFlight.set({ direction }, budget.usedBytes);
    });
    budget.onCutOff = (): void => {
      metrics.httpSlowClients.inc({ direction });
      log.sometimes(
        'warn',
        direction,
        `closed the connection of a client that was too slow with a ${direction}; if clients have slow links, raise http-${direction}-bytes-max`,
      );
    };
  }
}

function observeResponses(instance: FastifyInstance, sender: ResponseSender, { http }: Metrics): void {
  const observe = (route: string, { request, statusCode, elapsedTime }: FastifyReply): void => {
    http.series(request.method, route, statusCode).observe(elapsedTime / 1000);
  };
  // To look up the pattern of the route for each request would cost more than the rest of this.
  instance.addHook('onRoute', (route) => {
    route.onResponse = (_request, reply, done) => {
      observe(route.url, reply);
      done();
    };
  });
  instance.addHook('onResponse', (request, reply, done) => {
    if (request.is404) {
      observe(NO_ROUTE, reply);
    }
    done();
  });
  // Runs only for answers that the framework sends: the explorer and streams.
  instance.addHook('onSend', (_request, reply, payload, done) => {
    sender.complete(reply);
    whenCapacity(
      reply.raw,
      isBodyText(payload) ? payload.length : Number(reply.getHeader('content-length') ?? 0),
      () => {
        done(null, payload);
      },
    );
  });
}
