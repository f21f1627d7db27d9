import { durationMs } from '../../../shared/lib/duration.js';
import { ttlMsMax, ttlMsMin } from '../../../shared/rules/limits.js';
import type { LeaseId, Lifetime } from '../../../state-machine/index.js';
import { Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';

/** How long written keys stay, by `ttl` or `lease`; undefined: for good. @throws Problem INVALID_PARAMETER. */
export function lifetimeOf({ query }: Pick<ApiRequest, 'query'>): Lifetime | undefined {
  const [ttl, lease] = [query.text('ttl'), query.text('lease')];
  if (ttl !== null && lease !== null) {
    throw new Problem('INVALID_PARAMETER', 'Specify either ttl or lease, not both.');
  }
  return ttl === null ? (lease === null ? undefined : { lease: parseLease(lease) }) : { ttlMs: parseTtl(ttl) };
}

/**
 * Milliseconds of a lifetime such as `30s`. A number without a unit is refused: nobody loses a key since 30 was taken for
 * milliseconds.
 *
 * @throws Problem INVALID_PARAMETER.
 */
export function parseTtl(text: string): number {
  const ttlMs = durationMs(text);
  if (ttlMs === null || ttlMs < ttlMsMin || ttlMs > ttlMsMax) {
    throw new Problem(
      'INVALID_PARAMETER',
      'ttl must be a duration with a unit, such as 30s, 5m, 12h or 7d, from 1s to 365d.',
    );
  }
  return ttlMs;
}

/** @throws Problem INVALID_PARAMETER. */
export function parseLease(text: string): LeaseId {
  const id = /^[0-9a-f]{1,14}$/i.test(text) ? parseInt(text, 16) : 0;
  if (id === 0 || !Number.isSafeInteger(id)) {
    throw new Problem('INVALID_PARAMETER', 'A lease ID has up to 14 hexadecimal digits, as returned by POST /lease.');
  }
  return id;
}
