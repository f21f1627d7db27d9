import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { unmapped } from '../../platform/config/values/networks.js';
import { Authenticator } from '../../services/auth/authenticator.js';
import type { Client } from '../../services/context/request-context.js';
import type { Problem } from '../../services/context/problem.js';
import type { RequestOutcome, RequestRecord } from '../telemetry/request-record.js';
import type { Telemetry } from '../telemetry/telemetry.js';
import type { HttpResponse } from '../responses/http-response.js';
import { PROBLEM_CONTENT_TYPE, problemKinds } from '../../shared/protocol/problem-kinds.js';
import type { ResponseSender } from '../responses/response-sender.js';
import type { RestServer } from '../server/rest-server.js';
import { pendingResponseOf } from '../connections/node-internals.js';
import { TrustedProxies } from '../requests/trusted-proxies.js';
import { credentialsOf } from '../requests/credentials.js';

declare module 'fastify' {
  interface FastifyRequest {
    /** Null: it is neither logged nor traced. Undefined: that is not decided yet. */
    record?: RequestRecord | null;
  }
}

type Refusal = Pick<RequestOutcome, 'id' | 'status' | 'code'>;

/** Logged if the connection closed before a response began, as nginx does. No client sees this status. */
const ABORTED_STATUS = 499;

/** Connects the server to the request log and the traces. */
@Injectable()
export class RequestObserver {
  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly authenticator: Authenticator,
  ) {}

  /** Reports every request to `telemetry`, and closes that with the server. */
  install(
    instance: FastifyInstance,
    { server, sender }: { readonly server: RestServer; readonly sender: ResponseSender },
    telemetry: Telemetry,
  ): void {
    const { trustedProxies } = this.settings;
    const proxies = trustedProxies.length === 0 ? null : new TrustedProxies(trustedProxies);
    const recorder = new RequestRecorder(telemetry, this.authenticator, proxies);
    instance.addHook('onRoute', ({ url, config }) => {
      if (config?.isForProbes === true) {
        recorder.probePaths.push(url);
      }
    });
    instance.addHook('onRequest', (_request, reply, done) => {
      recorder.begin(reply);
      done();
    });
    instance.addHook('preValidation', (request, _reply, done) => {
      request.record?.enter('handle');
      done();
    });
    sender.onResponse = recorder.recordResponse.bind(recorder);
    server.onRefused = recorder.recordRefusedBytes.bind(recorder);
    instance.addHook('onClose', async () => {
      // A server closes before its last sockets do, which is at the end of this turn.
      await nextTurn();
      await nextTurn();
      await telemetry.close();
    });
  }
}

class RequestRecorder {
  readonly probePaths: string[] = [];
  /** What was sent on the bare socket in place of a response, because the body of its request was malformed. */
  private readonly refusals = new WeakMap<ServerResponse, Refusal>();

  constructor(
    private readonly telemetry: Telemetry,
    private readonly authenticator: Authenticator,
    private readonly proxies: TrustedProxies | null,
  ) {}

  begin({ request, raw: response }: FastifyReply): RequestRecord | null {
    const { method = '', url = '', headers, socket } = request.raw;
    const isProbe = (method === 'GET' || method === 'HEAD') && this.probePaths.some((path) => url.startsWith(path));
    const record = this.telemetry.begin(method, headers, isProbe);
    request.record = record;
    if (record !== null) {
      request.timeline = record;
      // A closed socket knows its peer only if it was asked before.
      const peer = peerOf(socket);
      const end = (): void => {
        this.telemetry.end(record, {
          id: request.id,
          method,
          route: request.routeOptions.url ?? null,
          scheme: schemeOf(socket),
          status: response.headersSent ? response.statusCode : ABORTED_STATUS,
          code: record.code ?? (isAborted(response, record) ? 'ABORTED' : null),
          tokenName: this.tokenNameOf(request, response.headersSent && record.code === null),
          address: this.addressOf(request, peer),
          ...this.refusals.get(response),
        });
      };
      if (response.closed) {
        // The connection closed while this pipelined request was waiting.
        end();
      } else {
        response.on('close', end);
      }
    }
    return record;
  }

  recordResponse(reply: FastifyReply, { status, headers, body }: HttpResponse): void {
    // No hook has run for a request that the router refuses.
    const record = reply.request.record === undefined ? this.begin(reply) : reply.request.record;
    if (record === null) {
      return;
    }
    record.enter(typeof body === 'function' ? 'idle' : 'send');
    if (status >= 400 && typeof body === 'string' && headers.includes(PROBLEM_CONTENT_TYPE)) {
      record.code = /"code":"(\w+)"/.exec(body)?.[1] ?? null;
    }
  }

  recordRefusedBytes(socket: Socket, { code }: Problem, id: string): void {
    const { status } = problemKinds[code];
    const pending = pendingResponseOf(socket);
    if (pending === null) {
      const from = { scheme: schemeOf(socket), tokenName: null, address: peerOf(socket) };
      this.telemetry.recordUnparsed({ id, method: null, route: null, status, code, ...from });
    } else if (!socket.readableEnded) {
      // The bytes belong to a request that is logged anyway. If its client has closed the connection, it is logged as
      // aborted.
      this.refusals.set(pending, { id, status, code });
    }
  }

  /** The hook that sets `ip` behind a proxy does not run for requests that the router or an earlier check refuses. */
  private addressOf(request: FastifyRequest, peer: string | null): string | null {
    const forwardedFor = request.headers['x-forwarded-for'];
    if (this.proxies === null || peer === null || typeof forwardedFor !== 'string') {
      return peer;
    }
    return Object.hasOwn(request, 'ip') ? request.ip : this.proxies.clientAddress(peer, forwardedFor);
  }

  /** A request that failed may not have reached the guard, which identifies the others. */
  private tokenNameOf(request: FastifyRequest, hasSucceeded: boolean): string | null {
    // A request with a malformed path has no decorations.
    const client = (request as Partial<FastifyRequest>).identify?.() ?? null;
    return (client ?? (hasSucceeded ? null : this.identify(request)))?.tokenName ?? null;
  }

  private identify(request: FastifyRequest): Client | null {
    const credentials = credentialsOf(request);
    return credentials === null ? null : this.authenticator.identifier(credentials)();
  }
}

/** Closing the connection is the usual way to end a watch. */
function isAborted({ headersSent, writableFinished }: ServerResponse, { isIdle }: RequestRecord): boolean {
  return !headersSent || (!writableFinished && !isIdle);
}

function peerOf({ remoteAddress }: Socket): string | null {
  return remoteAddress === undefined ? null : unmapped(remoteAddress);
}

function schemeOf(socket: Socket): RequestOutcome['scheme'] {
  return 'encrypted' in socket ? 'https' : 'http';
}
