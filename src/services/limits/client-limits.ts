import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { clientOverrideOf } from '../../platform/config/values/client-overrides.js';
import type { LimitName } from '../../platform/config/values/client-overrides.js';
import { canonicalIp, unmapped } from '../../platform/config/values/networks.js';
import { Metrics } from '../../platform/metrics/metrics.js';
import { Access } from '../auth/access.js';
import type { Caller } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { AllowanceTable } from './allowance-table.js';
import type { Allowance } from './allowance.js';
import { ClientCounters } from './client-counters.js';

const descriptions: Readonly<Record<LimitName, { readonly what: string; readonly setting: string }>> = {
  requests: { what: 'requests per second', setting: 'client-requests-per-second' },
  watches: { what: 'open watches', setting: 'client-watches-max' },
  'lock-waits': { what: 'waiting lock requests', setting: 'client-lock-waits-max' },
};

/**
 * The limits of each client at this node. A client is the subject of a valid JWT, the name of a valid token, or else an address: a wrong
 * or expired secret must not use up the allowance of the token that it names.
 */
@Injectable()
export class ClientLimits {
  readonly isOn: boolean;
  private readonly byToken: AllowanceTable;
  private readonly bySubject: AllowanceTable;
  private readonly byAddress: AllowanceTable;
  private readonly counters: ClientCounters;

  constructor(
    private readonly access: Access,
    metrics: Metrics,
    @Inject(SETTINGS) settings: Settings,
  ) {
    const defaults = {
      requests: settings.clientRequestsPerSecond,
      watches: settings.clientWatchesMax,
      'lock-waits': settings.clientLockWaitsMax,
    };
    const overrides = settings.clientOverrides.flatMap((entry) => clientOverrideOf(entry) ?? []);
    const ofAddresses = overrides.flatMap((override) => {
      const client = canonicalIp(override.client);
      return client === null ? [] : { ...override, client };
    });
    const names = overrides.map(({ client }) => client);
    this.isOn = overrides.length > 0 || Object.values(defaults).some((max) => max > 0);
    this.byToken = new AllowanceTable(defaults, overrides);
    this.bySubject = new AllowanceTable(defaults, overrides);
    this.byAddress = new AllowanceTable(defaults, ofAddresses);
    this.counters = new ClientCounters(metrics, names);
  }

  countRequest(caller: Caller, count = 1): void {
    this.counters.countRequest(this.tokenNameOf(caller), count);
  }

  /** Counts a write that the limit of a prefix has refused. */
  countFullPrefix(caller: Caller): void {
    this.counters.countRefusal(this.tokenNameOf(caller), 'prefix', 1);
  }

  /**
   * Charges the operations of a request that has been admitted as one. Skipped operations do not count, and a write or
   * batch that only gets the log time remains one request.
   *
   * @param mayBorrow - The request cannot be split any more, so it must pass even if it exceeds the rate. That holds
   *   for a retry with `Idempotency-Age`, which must repeat the same batch. The client's next requests are then refused
   *   until its average is back within the limit.
   * @throws Problem TOO_MANY_REQUESTS.
   */
  chargeOperations(caller: Caller, count: number, mayBorrow: boolean): void {
    if (count <= 1) {
      return;
    }
    this.countRequest(caller, count - 1);
    if (!this.isOn) {
      return;
    }
    const allowance = this.allowanceOf(caller);
    const { requests } = allowance.limits;
    if (requests > 0 && mayBorrow) {
      allowance.borrowRequests(count - 1);
    } else if ((requests > 0 && count > requests) || !allowance.takeRequest(count - 1)) {
      throw this.refuse(caller, 'requests', count);
    }
  }

  allowanceOf(caller: Caller): Allowance {
    const client = this.access.validClient(caller);
    if (client === null) {
      // `::ffff:10.0.0.1` is the same client as `10.0.0.1`.
      // A socket that has closed, or that is no network connection, has no address.
      return this.byAddress.of(unmapped(caller.address || ''));
    }
    const { tokenName, jwt } = client;
    // A subject that moves to another token gets the limits of that one at once.
    return jwt === undefined
      ? this.byToken.of(tokenName)
      : this.bySubject.of(`${jwt.boundName} ${tokenName}`, jwt.boundName);
  }

  /** Counts a refusal. @returns Its error. */
  refuse(caller: Caller, limit: LimitName, operations = 1): Problem {
    const name = this.tokenNameOf(caller);
    this.counters.countRefusal(name, limit, operations);
    const { what, setting } = descriptions[limit];
    const max = this.allowanceOf(caller).limits[limit];
    const remedy = operations > max ? 'Send fewer operations in a batch' : 'Retry after the time in Retry-After';
    return new Problem(
      'TOO_MANY_REQUESTS',
      `This ${name === null ? 'address' : 'token'} has reached its limit on ${what} at this node (${max}); this attempt changed nothing. ${remedy}, or raise ${setting} or client-overrides.`,
      { members: { limit } },
    );
  }

  private tokenNameOf(caller: Caller): string | null {
    const client = this.access.validClient(caller);
    return client?.jwt?.boundName ?? client?.tokenName ?? null;
  }
}
