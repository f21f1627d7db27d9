import { Inject, Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { MembersFile } from '../cluster/removal/members-file.js';
import { SETTINGS } from '../platform/config/config.module.js';
import type { Settings } from '../platform/config/table/settings.js';
import { RaftService } from '../consensus/raft.service.js';
import { assert } from '../shared/lib/assert.js';
import { Metrics } from '../platform/metrics/metrics.js';
import { Scheduler } from '../consensus/ports/scheduler.port.js';
import { LagMonitor } from '../services/health/lag-monitor.js';
import { JwtVerifier } from '../services/jwt/jwt-verifier.js';
import type { Telemetry } from './telemetry/telemetry.js';
import { limitBodies } from './hooks/body-limits.js';
import { requireClientCertificate } from './hooks/client-certificate.js';
import { replaceBodyParsers } from './hooks/content-types.js';
import { refuseExcessConnections } from './hooks/excess-connections.js';
import { verifyJwts } from './hooks/jwt.js';
import { shedWrites } from './hooks/load-shedding.js';
import { resolveProxyAddress } from './hooks/proxy-address.js';
import { PublicAddresses } from './hooks/public-address.js';
import { RateLimit } from './hooks/rate-limit.js';
import { checkHeaders } from './hooks/request-headers.js';
import { measureRequests } from './hooks/request-metrics.js';
import { RequestObserver } from './hooks/telemetry.js';
import { HttpAdapter } from './http-adapter.js';

/**
 * Starts the request log and the traces; null if neither is configured. The entry point supplies it, so that the bundle
 * of the test server contains no telemetry.
 */
export type TelemetryFactory = (metrics: Metrics) => Promise<Telemetry | null>;

/**
 * The order in which a request is processed. This class installs the hooks of steps 2, 3 and 5.
 *
 * 1. `RestServer` holds a pipelined request until it is its turn, and passes requests to Fastify's router in batches.
 *    `HttpAdapter` refuses a malformed path here, before any hook.
 * 2. The common hooks run before the body is read. One that is not configured is not installed.
 * 3. The hooks of the route shed load, and then limit and read the body. `WrongMethods` responds with 405 before them.
 * 4. Nest runs `TokenGuard`, the parameter decorators and the controller, and `ProblemFilter` if any step throws.
 * 5. `ResponseSender` sends the response, and its duration is recorded.
 *
 * The hooks see one request. `BatchService` applies the limits that depend on the number of its operations.
 */
@Injectable()
export class RequestPipeline {
  constructor(
    private readonly host: HttpAdapterHost,
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly metrics: Metrics,
    private readonly observer: RequestObserver,
    private readonly verifier: JwtVerifier,
    private readonly publicAddresses: PublicAddresses,
    private readonly rateLimit: RateLimit,
    private readonly raft: RaftService,
    private readonly scheduler: Scheduler,
    private readonly lag: LagMonitor,
    private readonly membersFile: MembersFile,
  ) {}

  /**
   * Call it once, before the application has routes. Nest registers those before `onModuleInit`, which is therefore too
   * late.
   */
  async install(startTelemetry?: TelemetryFactory): Promise<void> {
    const adapter = this.host.httpAdapter;
    assert(adapter instanceof HttpAdapter, 'the application is created with an HttpAdapter');
    const telemetry = (await startTelemetry?.(this.metrics)) ?? null;
    this.addRequestHooks(adapter, telemetry);
    this.addRouteHooks(adapter);
    this.addResponseHooks(adapter);
    adapter.server.reportTo(this.metrics);
  }

  /** Step 2. */
  private addRequestHooks(adapter: HttpAdapter, telemetry: Telemetry | null): void {
    const { settings } = this;
    const { server, sender, cors } = adapter;
    const instance = adapter.getInstance();
    if (telemetry !== null) {
      // First, so that the other hooks are timed.
      this.observer.install(instance, adapter, telemetry);
    }
    const hooks = [
      // Before all checks, so that pages can read their errors.
      cors?.hook(sender) ?? null,
      settings.tlsClientCa === null ? null : requireClientCertificate(sender),
      refuseExcessConnections(server.limit),
      // Includes the check for CSRF.
      checkHeaders,
      // These two identify the client that the rate limit charges.
      resolveProxyAddress(settings.trustedProxies),
      verifyJwts(this.verifier),
      this.publicAddresses.hook(sender),
      this.rateLimit.hook(sender),
    ];
    for (const hook of hooks.filter((each) => each !== null)) {
      instance.addHook('onRequest', hook);
    }
  }

  /** Step 3. */
  private addRouteHooks(adapter: HttpAdapter): void {
    const { settings, scheduler } = this;
    const { server, sender } = adapter;
    const instance = adapter.getInstance();
    shedWrites(instance, sender, this.raft);
    limitBodies(instance, sender, { budget: server.budgets.request, scheduler, settings });
    replaceBodyParsers(instance);
  }

  /** Step 5. */
  private addResponseHooks(adapter: HttpAdapter): void {
    const { sender } = adapter;
    const instance = adapter.getInstance();
    // A load balancer picks a node for each connection. So clients leave a node that lags, or is about to be removed,
    // only if their connections are closed.
    sender.closeWhile = (status): boolean =>
      this.membersFile.isLeaving || ((status === 503 || status === 504) && !this.lag.isCurrent);
    instance.addHook('onSend', (_request, reply, payload, done) => {
      sender.complete(reply, payload, () => {
        done(null, payload);
      });
    });
    measureRequests(instance, this.metrics);
  }
}
