import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Logger } from '@nestjs/common';
import type { JWTVerifyGetKey } from 'jose';
import type { IssuerSettings } from '../../platform/config/values/jwt-issuers.js';
import { withinTime } from '../../consensus/callers/within-time.js';
import { oneLine } from '../../shared/lib/one-line.js';
import { withoutCredentials } from '../../shared/io/proxy-options.js';
import { baseOf, loadKeys } from './load-keys.js';
import type { LoadedKeys } from './load-keys.js';

/** Refreshes are at least this far apart, whatever clients send. */
export const refreshGapMs = 2000;
const loadTimeoutMs = 20_000;

/** A failed refresh is repeated after this long, since no client prompts one at a node that is not ready. */
const retryDelayMs = 3000;

/** Requests wait only during this first part of a refresh, so they cannot pile up. It is less than a client allows for one attempt. */
const patienceMs = 4000;

export interface IssuerKeys extends LoadedKeys {
  readonly find: JWTVerifyGetKey;
}

/** The keys of one issuer. They stay in use for as long as it is down. */
export class Issuer {
  /** Null until they were loaded. A new object after each change. */
  keys: IssuerKeys | null = null;
  private readonly logger = new Logger('Jwt');
  private refreshing: Promise<boolean | null> | null = null;
  private refreshedMs = -Infinity;
  private failure = '';
  private retry: NodeJS.Timeout | undefined;

  constructor(
    readonly settings: IssuerSettings,
    private readonly stopping: AbortSignal,
  ) {
    stopping.addEventListener('abort', () => {
      clearTimeout(this.retry);
    });
  }

  /** Whether it is the API server of Kubernetes. */
  get isApiServer(): boolean {
    return this.settings.serviceAccountDir !== undefined;
  }

  /** Whether the latest attempt to load its keys succeeded. */
  get isUp(): boolean {
    return this.keys !== null && this.failure === '';
  }

  /** Why none of its JWTs can be verified; null if there are keys. */
  get warning(): string | null {
    if (this.keys !== null && this.keys.keySet.keys.length > 0) {
      return null;
    }
    const reason = this.failure || (this.keys === null ? 'no response yet' : 'its key set is empty');
    return `no keys of the issuer ${this.settings.name} are loaded, so its JWTs are refused (${reason}). Check the issuer and the access to it`;
  }

  /** Whether this is its claim `iss`, as far as the node knows. */
  isNamed(claim: string): boolean {
    return this.keys === null ? baseOf(this.settings.url) === baseOf(claim) : this.keys.metadata.issuer === claim;
  }

  /** Waits for the next refresh that the rate allows, so that a new key is never refused. @returns Whether it succeeded in time. */
  async refresh(): Promise<boolean> {
    this.refreshing ??= withinTime(
      this.load().finally(() => {
        this.refreshing = null;
        this.refreshedMs = performance.now();
        clearTimeout(this.retry);
        if (!this.isUp && !this.stopping.aborted) {
          this.retry = setTimeout(() => void this.refresh(), retryDelayMs).unref();
        }
      }),
      patienceMs,
    );
    return (await this.refreshing) ?? false;
  }

  private async load(): Promise<boolean> {
    const { settings, stopping } = this;
    const timeout = AbortSignal.timeout(loadTimeoutMs);
    try {
      await pause(Math.max(0, this.refreshedMs + refreshGapMs - performance.now()), null, { signal: stopping });
      const { createLocalJWKSet } = await import('jose');
      const loaded = await loadKeys(settings, AbortSignal.any([timeout, stopping]));
      const isChanged = !isDeepStrictEqual({ ...loaded, find: this.keys?.find }, this.keys);
      if (isChanged) {
        this.keys = { ...loaded, find: createLocalJWKSet(loaded.keySet) };
      }
      if (isChanged || this.failure !== '') {
        this.logger.log(`loaded the keys of the issuer ${settings.name}`);
      }
      this.failure = '';
      return true;
    } catch (error) {
      const failure = timeout.aborted ? `no response within ${loadTimeoutMs} ms` : reasonOf(error);
      if (failure !== this.failure && !stopping.aborted) {
        const effect = this.keys === null ? 'its JWTs get status 503' : 'known keys stay in use';
        this.logger.warn(`cannot load the keys of the issuer ${settings.name}; ${effect} (${failure})`);
      }
      this.failure = failure;
      return false;
    }
  }
}

function reasonOf(error: unknown): string {
  return oneLine(withoutCredentials(String(error)), 300);
}
