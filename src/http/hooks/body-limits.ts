import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyRequest, preParsingHookHandler, RouteOptions } from 'fastify';
import type { Settings } from '../../platform/config/table/settings.js';
import { queueMsMax } from '../../services/context/request-context.js';
import { Problem } from '../../services/context/problem.js';
import { SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import { isContinueExpected } from '../../shared/protocol/framing.js';
import type { ResponseSender } from '../responses/response-sender.js';
import { timeoutMsOf } from '../requests/api-request.js';
import { ArrivingBody } from './arriving-body.js';
import type { BodyLimits } from './arriving-body.js';
import { takeAsArrived, takeAsStream } from './content-types.js';

/** Fastify reads no body for these. */
const METHODS_WITHOUT_BODY = ['GET', 'HEAD', 'TRACE'];

/** White space that may surround a value in the body of a PUT, in bytes. */
const SPACE_AROUND_VALUE_BYTES_MAX = 1024;

interface BodyLimitOptions extends Pick<BodyLimits, 'budget' | 'scheduler'> {
  readonly settings: Settings;
}

/**
 * Limits the size of each body, and the time that it takes to arrive. A body that is declared too long is refused
 * before it is requested or read. Large bodies share the request budget.
 */
export function limitBodies(
  instance: FastifyInstance,
  sender: ResponseSender,
  { budget, scheduler, settings }: BodyLimitOptions,
): void {
  const timeoutMs = settings.httpRequestTimeoutMs;
  const lateProblem = new Problem('REQUEST_TIMEOUT', `Send the whole body within ${timeoutMs} ms.`);
  const limits: BodyLimits = { budget, timeoutMs, lateProblem, waiting: new Set(), scheduler };
  instance.addHook('onRoute', (route) => {
    if (![route.method].flat().every((method) => METHODS_WITHOUT_BODY.includes(method))) {
      setBodyLimit(route, settings);
      const limit = route.bodyLimit ?? settings.bodyBytesMax;
      route.preParsing = bodyHook(sender, limits, { limit, isStream: route.config?.body === 'stream' });
    }
  });
  // Fastify also reads the body of a request that has no route.
  const withoutRoute = bodyHook(sender, limits, { limit: settings.bodyBytesMax, isStream: false });
  instance.addHook('preParsing', (request, reply, payload, done) => {
    if (request.is404 && !METHODS_WITHOUT_BODY.includes(request.method)) {
      withoutRoute(request, reply, payload, done);
    } else {
      done(null, payload);
    }
  });
}

function bodyHook(
  sender: ResponseSender,
  limits: BodyLimits,
  { limit, isStream }: { readonly limit: number; readonly isStream: boolean },
): OmitThisParameter<preParsingHookHandler> {
  return (request, reply, payload, done) => {
    const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
    const bytesMax = encoding === undefined ? Number(length) : limit;
    if (bytesMax > limit) {
      throw tooLargeProblem(request);
    }
    if (isContinueExpected(request.headers, request.raw.httpVersion)) {
      reply.raw.writeContinue();
    }
    if (isStream) {
      takeAsStream(request.raw);
      done(null, payload);
      return;
    }
    if (bytesMax > SMALL_BODY_BYTES && !request.raw.destroyed) {
      const body = new ArrivingBody(request.raw, limits, {
        bytesMax,
        queueMs: Math.min(timeoutMsOf(request), queueMsMax),
        tooLarge: () => tooLargeProblem(request),
        onComplete: (whole, queuedMs) => {
          request.queuedMs = queuedMs;
          done(null, whole);
        },
        onRefused: (problem) => {
          sender.refuse(reply.header('connection', 'close'), problem);
        },
      });
      reply.raw.once('close', body.release.bind(body));
      return;
    }
    if (hasArrived(request.raw, bytesMax)) {
      takeAsArrived(request.raw);
    } else if (!request.raw.complete) {
      awaitBody(request.raw, limits.timeoutMs, () => {
        sender.refuse(reply, limits.lateProblem);
      });
    }
    done(null, payload);
  };
}

/** The problem of a body above the limit of its route. */
export function tooLargeProblem({ routeOptions: { bodyLimit, config } }: FastifyRequest): Problem {
  return config.valueBytesMax === undefined
    ? new Problem('BODY_TOO_LARGE', `The body must be at most ${bodyLimit} bytes. Split the write.`)
    : new Problem(
        'VALUE_TOO_LARGE',
        `A value must be at most ${config.valueBytesMax} bytes. Split it over several keys.`,
      );
}

function setBodyLimit(route: RouteOptions, { valueBytesMax, bodyBytesMax }: Settings): void {
  switch (route.config?.body) {
    case 'stream':
      route.bodyLimit = Number.MAX_SAFE_INTEGER;
      break;
    case 'value':
      route.bodyLimit = Math.min(valueBytesMax + SPACE_AROUND_VALUE_BYTES_MAX, bodyBytesMax);
      route.config = { ...route.config, valueBytesMax: Math.min(valueBytesMax, bodyBytesMax) };
      break;
    case undefined:
  }
}

function hasArrived({ complete, destroyed, readableLength }: IncomingMessage, bytes: number): boolean {
  return complete && !destroyed && bytes > 0 && readableLength === bytes;
}

/**
 * Calls `onLate` if the body is not complete in time. Node's own timeout would apply to every route, including those
 * that stream their body.
 */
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
