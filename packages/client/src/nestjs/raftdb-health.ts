import { Inject, Injectable } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import { hasCode } from '../errors.js';
import { messageOf } from '../message-of.js';
import { isOutage } from '../requester.js';

/** What `@nestjs/terminus` expects of an indicator. */
export type HealthResult<Name extends string> = Record<
  Name,
  { readonly status: 'up' | 'down'; readonly message?: string }
>;

const defaultTimeoutMs = 2000;

/** Tells `@nestjs/terminus` whether the store can be used: `() => health.isHealthy('raftdb')`. */
@Injectable()
export class RaftdbHealth {
  constructor(@Inject(RaftdbClient) private readonly client: RaftdbClient) {}

  async isHealthy<const Name extends string>(name: Name, timeoutMs = defaultTimeoutMs): Promise<HealthResult<Name>> {
    const state = await Promise.all([this.client.ready({ timeoutMs }), this.authenticate(timeoutMs)]).then(
      () => ({ status: 'up' as const }),
      (error: unknown) => ({
        status: 'down' as const,
        message: messageOf(error),
      }),
    );
    return { [name]: state } as HealthResult<Name>;
  }

  /**
   * `/readyz` is open to everybody, and `/token/self` refuses clients that a cluster without required tokens serves. Looking up a lease
   * needs the same credentials as any other request, but no rule.
   */
  private async authenticate(timeoutMs: number): Promise<void> {
    try {
      await this.client.request('GET', '/lease/00000000000001', { timeoutMs });
    } catch (error) {
      if (hasCode(error, 'UNAUTHENTICATED') || isOutage(error)) {
        throw error;
      }
    }
  }
}
