import { Inject, Injectable, Logger } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { unmapped } from '../../platform/config/values/networks.js';
import { AllowedAddresses } from '../../platform/network/allowed-addresses.js';
import { Authenticator } from '../../services/auth/authenticator.js';
import { Problem } from '../../services/context/problem.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { credentialsOf } from '../requests/credentials.js';
import { needsNoToken } from '../requests/route-policy.decorator.js';
import type { ResponseSender } from '../responses/response-sender.js';
import { isCertifiedOrProbe } from './client-certificate.js';
import type { RequestHook } from './request-hook.js';

/** Keeps the internet out while no tokens are required (ADR 43). A Nest guard would run after the body is read. */
@Injectable()
export class PublicAddresses {
  private readonly log = new ThrottledLogger(new Logger('Node'), performance);

  constructor(
    private readonly addresses: AllowedAddresses,
    private readonly authenticator: Authenticator,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  hook(sender: ResponseSender): RequestHook {
    return (request, reply, done) => {
      if (this.authenticator.isRequired || this.addresses.has(request.raw.socket)) {
        done();
        return;
      }
      this.admits(request).then((isAdmitted) => {
        if (isAdmitted) {
          done();
        } else {
          sender.refuse(reply, this.refusal(unmapped(request.raw.socket.remoteAddress ?? '')));
        }
      }, done);
    };
  }

  /** @throws Problem TOO_MANY_REQUESTS; ConsensusError. */
  private async admits(request: FastifyRequest): Promise<boolean> {
    const { authenticator } = this;
    const { socket } = request.raw;
    const credentials = credentialsOf(request);
    return (
      isCertifiedOrProbe(request) ||
      this.isOpenToAll(request) ||
      authenticator.isValid(credentials) ||
      (await this.addresses.lookUp(socket)) ||
      authenticator.admitsAfterCatchingUp(credentials, socket.remoteAddress ?? '')
    );
  }

  /** A cluster with optional tokens serves what it would serve with required ones, such as the page on which to sign in. */
  private isOpenToAll(request: FastifyRequest): boolean {
    const { url = '', config } = request.routeOptions;
    const isOpen = needsNoToken(config, this.settings.metricsOpen) || url.startsWith('/docs');
    return isOpen && !this.authenticator.isDisabled;
  }

  private refusal(address: string): Problem {
    const remedy = 'add it to --accept-networks on every node';
    this.log.sometimes('warn', 'refused', `the public address ${address} was refused; if it belongs here, ${remedy}`);
    const detail = `${address} is a public address, and the request has no valid token. To serve that address without one, ${remedy}. Nothing was changed.`;
    return new Problem('FORBIDDEN', detail, { members: { address } });
  }
}
