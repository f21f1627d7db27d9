import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { queueMsMax } from '../../services/context/request-context.js';
import { Problem } from '../../services/context/problem.js';
import { SMALL_BODY_BYTES } from '../connections/byte-budget.js';
import { problemResponse } from '../responses/problem-response.js';
import type { ResponseSender } from '../responses/response-sender.js';
import { timeoutMsOf } from '../requests/api-request.js';
import { isContinueExpected } from './request-headers.js';
import { ArrivingBody } from './arriving-body.js';
import type { BodyLimits } from './arriving-body.js';

/** Fastify reads no body for these. */
const METHODS_WITHOUT_BODY = ['GET', 'HEAD', 'TRACE', 'OPTIONS'];

/** Replaces the content type of a small body that is buffered completely, so that it is taken without listeners or a copy. */
const ARRIVED_TYPE = 'application/x-arrived';

/** Refuses a body that is too long before it is requested or read, and one that takes too long. Large bodies share the budget. */
export function guardBodies(
  instance: FastifyInstance,
  sender: ResponseSender,
  { budget, scheduler, timeoutMs }: Pick<BodyLimits, 'budget' | 'scheduler' | 'timeoutMs'>,
): void {
  const lateProblem = new Problem('REQUEST_TIMEOUT', `Send the whole body within ${timeoutMs} ms.`);
  const limits: BodyLimits = { budget, timeoutMs, lateProblem, waiting: new Set(), scheduler };
  instance.addContentTypeParser(ARRIVED_TYPE, (_request, payload, done) => {
    done(null, payload.read(payload.readableLength));
  });
  instance.addHook('onRoute', (route) => {
    if ([route.method].flat().every((method) => METHODS_WITHOUT_BODY.includes(method))) {
      return;
    }
    const isStream = route.config?.body === 'stream';
    const limit = route.bodyLimit ?? instance.initialConfig.bodyLimit ?? Infinity;
    route.preParsing = (request, reply, payload, done) => {
      const { 'content-length': length = '0', 'transfer-encoding': encoding, expect } = request.headers;
      const bytesMax = encoding === undefined ? Number(length) : limit;
      if (bytesMax > limit) {
        throw tooLargeProblem(request);
      }
      if (isContinueExpected(expect)) {
        reply.raw.writeContinue();
      }
      if (isStream) {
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
            sender.send(reply.header('connection', 'close'), problemResponse(problem, request.id));
          },
        });
        reply.raw.once('close', body.release.bind(body));
        return;
      }
      if (hasArrived(request.raw, bytesMax)) {
        request.raw.headers['content-type'] = ARRIVED_TYPE;
      } else if (!request.raw.complete) {
        awaitBody(request.raw, timeoutMs, () => {
          sender.send(reply, problemResponse(lateProblem, request.id));
        });
      }
      done(null, payload);
    };
  });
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

function hasArrived({ complete, destroyed, readableLength }: IncomingMessage, bytes: number): boolean {
  return complete && !destroyed && bytes > 0 && readableLength === bytes;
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
