import { Inject, Injectable } from '@nestjs/common';
import { RaftdbClient } from '../client.js';
import { hasCode, RaftdbError } from '../errors.js';
import { backlogError } from '../lifetime/background-loop.js';
import type { BackgroundStatus } from '../lifetime/background-loop.js';
import { messageOf } from '../message-of.js';
import { isInterruption } from '../requests/verdict.js';
import { blamedPaths } from './config/checked.js';
import { namesOf } from './followed-keys.js';
import { lifecycleOf } from './mock-client.js';

/** What `@nestjs/terminus` expects of an indicator. */
export type HealthResult<Name extends string> = Record<
  Name,
  { readonly status: 'up' | 'down'; readonly message?: string }
>;

export interface HealthOptions {
  /** How long a node may take to respond, in milliseconds. Default: 2,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * The background work that must be up to date, such as `[flags]`: caches, elections and live configurations. `all`
   * covers everything that the client has open, including watches.
   *
   * If you call `elect()` yourself, list the promise that it returns. `all` covers only elections that are still
   * running, so it would not report one that has ended with an error.
   */
  readonly include?: 'all' | readonly { readonly status?: BackgroundStatus | undefined }[] | undefined;
  /**
   * How long that work may be failing before the check is down. Default: 5,000, which outlasts the restart of a node.
   */
  readonly graceMs?: number | undefined;
}

/** A health indicator for `@nestjs/terminus`: `() => health.isHealthy('raftdb')`. */
@Injectable()
export class RaftdbHealth {
  constructor(@Inject(RaftdbClient) private readonly client: RaftdbClient) {}

  /**
   * Reports `down` if no node is ready, or if the token or client certificate is refused. It does not check the token's
   * permissions.
   *
   * @param options - The options, or only `timeoutMs`.
   */
  async isHealthy<const Name extends string>(
    name: Name,
    options: number | HealthOptions = {},
  ): Promise<HealthResult<Name>> {
    const given: HealthOptions = typeof options === 'number' ? { timeoutMs: options } : options;
    const { timeoutMs = 2000 } = given;
    const faults = await Promise.all([this.client.ready({ timeoutMs }), this.authenticate(timeoutMs)]).then(
      () => this.backgroundFaults(given),
      (error: unknown) => [messageOf(error)],
    );
    const message = [...faults, ...this.warnings(given)].join(' ');
    const status = faults.length === 0 ? 'up' : 'down';
    return { [name]: message === '' ? { status } : { status, message } } as HealthResult<Name>;
  }

  /** An invalid value reaches all replicas at once, so it takes none of them out of service unless the check includes it. */
  private warnings({ include }: HealthOptions): string[] {
    if (include !== undefined) {
      return [];
    }
    return [...lifecycleOf(this.client).loops].flatMap(({ status: { withheldKeys } }) =>
      withheldKeys === undefined ? [] : withheldText(withheldKeys),
    );
  }

  /**
   * `/readyz` is open to everybody, and `/token/self` refuses clients that a cluster without required tokens serves. Looking up a lease
   * needs the same credentials as any other request, but no rule.
   */
  private async authenticate(timeoutMs: number): Promise<void> {
    try {
      await this.client.request('GET', '/lease/00000000000001', { timeoutMs });
    } catch (error) {
      if (hasCode(error, 'UNAUTHENTICATED') || isInterruption(error)) {
        throw error;
      }
    }
  }

  private backgroundFaults({ include = [], graceMs = 5000 }: HealthOptions): string[] {
    const statuses = include === 'all' ? this.client.backgroundStatus() : include.flatMap(({ status }) => status ?? []);
    return statuses
      .filter(
        ({ state, inactiveMs }) =>
          state === 'failed' || state === 'closed' || (state !== 'active' && inactiveMs >= graceMs),
      )
      .map((status) => {
        const { kind, name, state } = status;
        const reason = reasonOf(status);
        const condition = state === 'failed' ? 'has failed' : `is ${state}`;
        return `The ${kind} ${JSON.stringify(name)} ${condition}${reason === null ? '.' : `: ${reason}`}`;
      });
  }
}

/** A health response is usually public, and an error of the program, its schema or its parser can quote a stored value. */
function reasonOf({ error, withheldKeys }: BackgroundStatus): string | null {
  if (error === backlogError || (error instanceof RaftdbError && error.code !== 'PARSE_FAILED')) {
    return messageOf(error);
  }
  if (withheldKeys === undefined) {
    return null;
  }
  const paths = new Set(blamedPaths(error).flatMap((path) => (path.length === 0 ? [] : path.join('.'))));
  return withheldText(withheldKeys) + (paths.size === 0 ? '' : ` Check ${namesOf([...paths])}.`);
}

function withheldText(keys: readonly string[]): string {
  return `The stored values of ${namesOf(keys)} are invalid and not in use.`;
}
