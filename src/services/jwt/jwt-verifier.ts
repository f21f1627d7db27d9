import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { issuersOf } from '../../platform/config/values/jwt-issuers.js';
import { NodeLifecycle } from '../../platform/lifecycle/node-lifecycle.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { Metrics } from '../../platform/metrics/metrics.js';
import { Problem } from '../context/problem.js';
import type { Identity } from './identity.js';
import { Issuer } from './issuer.js';
import type { Verified } from './verify-jwt.js';

/** A key that its issuer has withdrawn is accepted for at most this long. */
const refreshIntervalMs = 5 * 60_000;

/** The length of all cached JWTs together: about 4,000 of Kubernetes. */
const cachedLengthMax = 4 * 2 ** 20;

/** The cache finds a JWT by this many characters of its signature, since hashing all of it would take microseconds. */
const lookupLength = 32;

/** Verifies each JWT once, and keeps the keys of the issuers current (ADR 33). */
@Injectable()
@Periodic({ stage: 'listening', firstRun: 'immediate' })
export class JwtVerifier implements PeriodicTask {
  readonly issuers: readonly Issuer[];
  /** Oldest first. */
  private readonly cache = new Map<string, Verified & { readonly jwt: string }>();
  private cachedLength = 0;

  constructor(@Inject(SETTINGS) { jwtIssuers }: Settings, metrics: Metrics, lifecycle: NodeLifecycle) {
    this.issuers = issuersOf(jwtIssuers).map((settings) => new Issuer(settings, lifecycle.createSignal()));
    metrics.onScrape(() => {
      for (const { settings, keys, isUp } of this.issuers) {
        metrics.issuerHasKeys.set({ issuer: settings.name }, Number(keys !== null));
        metrics.issuerUp.set({ issuer: settings.name }, Number(isUp));
      }
    });
  }

  get intervalMs(): number | null {
    return this.issuers.length > 0 ? refreshIntervalMs : null;
  }

  /** Undefined unless the JWT was verified before, and is still valid. */
  known(jwt: string): Identity | undefined {
    const cached = this.cache.get(jwt.slice(-lookupLength));
    const isValid = cached?.jwt === jwt && cached.keys === cached.issuer.keys && cached.identity.endsMs > Date.now();
    return isValid ? cached.identity : undefined;
  }

  async verify(jwt: string): Promise<Identity | Problem> {
    const { verifyJwt } = await import('./verify-jwt.js');
    const verified = await verifyJwt(jwt, this.issuers);
    if (verified instanceof Problem) {
      return verified;
    }
    this.remember(jwt, verified);
    return verified.identity;
  }

  async run(): Promise<void> {
    await Promise.all(this.issuers.map((issuer) => issuer.refresh()));
  }

  private remember(jwt: string, verified: Verified): void {
    const key = jwt.slice(-lookupLength);
    this.cachedLength += jwt.length - (this.cache.get(key)?.jwt.length ?? 0);
    this.cache.set(key, { ...verified, jwt });
    for (const [oldest, cached] of this.cache) {
      if (this.cachedLength <= cachedLengthMax) {
        break;
      }
      this.cache.delete(oldest);
      this.cachedLength -= cached.jwt.length;
    }
  }
}
