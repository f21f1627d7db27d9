import { Logger } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { assert } from '../lib/assert.js';
import { QuietLog } from '../lib/quiet-log.js';
import { Metrics } from '../metrics/metrics.js';
import { LagMonitor } from '../services/health/lag-monitor.js';
import { isBodyText } from './answers/answer.js';
import { whenRoom } from './answers/flow/room.js';
import { ProblemFilter } from './answers/problem.filter.js';
import type { AnswerSender } from './answers/send-answer.js';
import { HttpAdapter } from './http-adapter.js';
import { addRequestChecks } from './request-checks.js';

/** Label for paths without a route. The path itself would create a series for each typing error. */
const NO_ROUTE = 'none';

/** Adds checks, metrics and error handling. Call it once, after the application was created with `createHttpAdapter` and before it has routes. */
export function configureHttp(app: NestFastifyApplication): void {
  const adapter = app.getHttpAdapter();
  assert(adapter instanceof HttpAdapter, 'the application is created with createHttpAdapter');
  const { sender } = adapter;
  const metrics = app.get(Metrics, { strict: false });
  const instance = adapter.getInstance();
  addRequestChecks(app, adapter);
  const lag = app.get(LagMonitor, { strict: false });
  // A load balancer picks a node for each connection, so a client that kept its own would be refused for good.
  sender.closeWhile((status) => (status === 503 || status === 504) && !lag.isCurrent);
  observeBudgets(adapter, metrics);
  observeAnswers(instance, sender, metrics);
  app.useGlobalFilters(new ProblemFilter(sender));
}

function observeBudgets({ budgets }: HttpAdapter, metrics: Metrics): void {
  const log = new QuietLog(new Logger('Http'), performance);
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

function observeAnswers(instance: FastifyInstance, sender: AnswerSender, { http }: Metrics): void {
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
    whenRoom(reply.raw, isBodyText(payload) ? payload.length : Number(reply.getHeader('content-length') ?? 0), () => {
      done(null, payload);
    });
  });
}
