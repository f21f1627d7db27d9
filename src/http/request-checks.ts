import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../config/config.module.js';
import type { Settings } from '../config/table/settings.js';
import { RaftService } from '../consensus/raft.service.js';
import { Metrics } from '../metrics/metrics.js';
import { Scheduler } from '../ports/scheduler.port.js';
import { JwtVerifier } from '../services/jwt/jwt-verifier.js';
import { problemResponse } from './responses/problem-response.js';
import type { ResponseSender } from './responses/response-sender.js';
import { hideContentType, takeAsStream } from './http-adapter.js';
import type { HttpAdapter } from './http-adapter.js';
import { ConnectionLimit } from './server/connection-limit.js';
import { connectionsAllowed, readLimits } from './server/open-files.js';
import { guardBodies } from './hooks/body-limits.js';
import { certificateProblem } from './server/secure-port.js';
import { refuseWritesWhileFull } from './hooks/load-shedding.js';
import { guardRequest } from './hooks/request-headers.js';
import type { RequestHook } from './hooks/request-headers.js';
import { RateLimit, resolveAddresses } from './hooks/rate-limit.js';
import { verifyJwts } from './hooks/jwt.js';

/**
 * Everything that a request must pass between the router and Nest, in its order. A check that is not configured costs nothing.
 *
 * Nest then runs `TokenGuard`, which checks the host name and the token, and the controller. These checks see one request. What
 * depends on the number of its operations is counted again by `BatchService`.
 */
@Injectable()
export class RequestChecks {
  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly metrics: Metrics,
    private readonly verifier: JwtVerifier,
    private readonly clients: RateLimit,
    private readonly raft: RaftService,
    private readonly scheduler: Scheduler,
  ) {}

  install(adapter: HttpAdapter): void {
    const { settings, scheduler } = this;
    const { sender, sites, budgets } = adapter;
    const instance = adapter.getInstance();
    const limits = { connectionsMax: settings.httpConnectionsMax, allowed: connectionsAllowed(readLimits()) };
    const connections = new ConnectionLimit(instance.server, limits, this.metrics);

    const ofEveryRequest = [
      sites?.check(sender) ?? null,
      settings.tlsClientCa === null ? null : requireCertificate(sender),
      limitConnections(connections),
      checkHeaders,
      resolveAddresses(settings),
      verifyJwts(this.verifier),
      this.clients.check(sender),
    ];
    for (const check of ofEveryRequest.filter((each) => each !== null)) {
      instance.addHook('onRequest', check);
    }

    const refuseWhileFull = refuseWritesWhileFull(sender, this.raft);
    instance.addHook('onRoute', (route) => {
      const { isWrite = false, body } = route.config ?? {};
      const ofRoute = [isWrite ? refuseWhileFull : null, body === 'stream' ? takeAsStream : null];
      route.onRequest = [route.onRequest ?? [], ofRoute].flat().filter((check) => check !== null);
    });

    guardBodies(instance, sender, { budget: budgets.request, scheduler, timeoutMs: settings.httpRequestTimeoutMs });
  }
}

function requireCertificate(sender: ResponseSender): RequestHook {
  return (request, reply, done) => {
    const problem = certificateProblem(request);
    if (problem === null) {
      done();
    } else {
      sender.send(reply, problemResponse(problem, request.id));
    }
  };
}

function limitConnections(limit: ConnectionLimit): RequestHook {
  return (request, reply, done) => {
    if (limit.isBeyond(request.raw.socket)) {
      reply.header('connection', 'close');
      if (request.routeOptions.config.isForProbes !== true) {
        throw limit.refuse();
      }
    }
    done();
  };
}

const checkHeaders: RequestHook = (request, _reply, done) => {
  guardRequest(request);
  hideContentType(request.raw);
  done();
};
