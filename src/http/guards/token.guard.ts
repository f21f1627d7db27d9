import { Inject, Injectable } from '@nestjs/common';
import type { CanActivate, ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { Authenticator } from '../../services/auth/authenticator.js';
import type { Credentials } from '../../services/auth/credentials.js';
import { HttpCaller, isWrite } from '../requests/api-request.js';
import { AllowedHosts } from './allowed-hosts.js';
import { credentialsOf } from '../requests/credentials.js';
import { needsNoToken } from '../requests/route-policy.decorator.js';

/** Authenticates every request, by the access that its route declares. */
@Injectable()
export class TokenGuard implements CanActivate {
  constructor(
    private readonly authenticator: Authenticator,
    private readonly hosts: AllowedHosts,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** @throws Problem UNAUTHENTICATED, FORBIDDEN, TOO_MANY_REQUESTS, MISDIRECTED; ConsensusError. */
  canActivate(context: ExecutionContext): boolean | Promise<boolean> {
    const { authenticator } = this;
    const request = context.getArgByIndex<FastifyRequest>(0);
    if (!authenticator.isRequired) {
      this.hosts.require(request.headers);
    }
    const credentials = credentialsOf(request);
    if (authenticator.isDisabled) {
      // The cluster may have tokens that this node has not applied yet, and a retry is recognized by the name of its
      // token.
      return credentials === null || !hasIdempotencyKey(request) || authenticator.catchUp();
    }
    return this.admit(request, credentials);
  }

  private admit(request: FastifyRequest, credentials: Credentials | null): boolean | Promise<boolean> {
    const { config } = request.routeOptions;
    if (needsNoToken(config, this.settings.metricsOpen)) {
      return true;
    }
    const { access = 'admin' } = config;
    if (credentials !== null && access === 'member' && this.authenticator.isNode(credentials)) {
      request.isMember = true;
      return true;
    }
    const attempt = {
      credentials,
      access,
      isWrite: isWrite(request.method),
      hasIdempotencyKey: hasIdempotencyKey(request),
    };
    return this.authenticator.admit(new HttpCaller(request), attempt);
  }
}

function hasIdempotencyKey({ headers }: FastifyRequest): boolean {
  return headers['idempotency-key'] !== undefined;
}
