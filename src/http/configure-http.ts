import type { IncomingMessage } from 'node:http';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { SETTINGS } from '../config/config.module.js';
import type { Settings } from '../config/table/settings.js';
import { RaftService } from '../consensus/raft.service.js';
import { assert } from '../lib/assert.js';
import { Metrics } from '../metrics/metrics.js';
import { Problem } from '../services/call/problem.js';
import { problemAnswer } from './answers/problem-answer.js';
import { ProblemFilter } from './answers/problem.filter.js';
import type { AnswerSender } from './answers/send-answer.js';
import { hideContentType, HttpAdapter, tooLargeProblem } from './http-adapter.js';
import { ConnectionLimit } from './limits/connection-limit.js';
import { connectionsAllowed, readLimits } from './limits/open-files.js';
import { refuseWritesWhileFull } from './limits/write-refusals.js';
import { guardRequest, isContinueExpected } from './requests/request-guards.js';

/** Label for paths without a route. The path itself would create a series for each typing error. */
const NO_ROUTE = 'none';

/** Fastify reads no body for these. */
const METHODS_WITHOUT_BODY = ['GET', 'HEAD', 'TRACE', 'OPTIONS'];

/**
 * Adds the checks of every request, in this order: connection, headers, waiting writes, body. Nest's guards, interceptors and filters
 * follow. Call it once, after the application was created with `createHttpAdapter` and before it has routes.
 */
export function configureHttp(app: NestFastifyApplication): void {
  const adapter = app.getHttpAdapter();
  assert(adapter instanceof HttpAdapter, 'the application is created with createHttpAdapter');
  const { sender } = adapter;
  const settings = app.get<Settings>(SETTINGS, { strict: false });
  const metrics = app.get(Metrics, { strict: false });
  const instance = adapter.getInstance();
  const limits = { connectionsMax: settings.httpConnectionsMax, allowed: connectionsAllowed(readLimits()) };
  guardRequests(instance, new ConnectionLimit(instance.server, limits, metrics));
  const raft = app.get(RaftService, { strict: false });
  // A load balancer picks a node for each connection, so a client that kept its own would be refused for good.
  sender.closeWhile((status) => status === 503 && raft.status().exclusion !== null);
  refuseWritesWhileFull(instance, sender, raft);
  guardBodies(instance, sender, settings.httpRequestTimeoutMs);
  observeAnswers(instance, sender, metrics);
  app.useGlobalFilters(new ProblemFilter(sender));
}

function guardRequests(instance: FastifyInstance, limit: ConnectionLimit): void {
  instance.addHook('onRequest', (request, reply, done) => {
    if (limit.isBeyond(request.raw.socket)) {
      reply.header('connection', 'close');
      if (request.routeOptions.config.isForProbes !== true) {
        throw limit.refuse();
      }
    }
    guardRequest(request);
    hideContentType(request.raw);
    done();
  });
}

/** Refuses a body that is too long before it is requested or read, and one that takes too long. */
function guardBodies(instance: FastifyInstance, sender: AnswerSender, timeoutMs: number): void {
  const lateBody = new Problem('REQUEST_TIMEOUT', `Send the whole body within ${timeoutMs} ms.`);
  instance.addHook('onRoute', (route) => {
    if ([route.method].flat().every((method) => METHODS_WITHOUT_BODY.includes(method))) {
      return;
    }
    const isStream = route.config?.body === 'stream';
    const limit = route.bodyLimit ?? instance.initialConfig.bodyLimit ?? Infinity;
    route.preParsing = (request, reply, payload, done) => {
      const { 'content-length': length = '0', expect } = request.headers;
      if (Number(length) > limit) {
        throw tooLargeProblem(request);
      }
      if (isContinueExpected(expect)) {
        reply.raw.writeContinue();
      }
      if (!isStream && !request.raw.complete) {
        awaitBody(request.raw, timeoutMs, () => {
          sender.send(reply, problemAnswer(lateBody, request.id));
        });
      }
      done(null, payload);
    };
  });
}

/** Calls `onLate` if the body is not complete in time. Node's own timeout would apply to every route, streams included. */
function awaitBody(request: IncomingMessage, timeoutMs: number, onLate: () => void): void {
  // Most bodies are complete by the next turn of the event loop and need no timer.
  setImmediate(() => {
    if (request.complete || request.destroyed) {
      return;
    }
    const timer = setTimeout(onLate, timeoutMs).unref();
    request.once('end', () => {
      clearTimeout(timer);
    });
  });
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
    done(null, payload);
  });
}
