import { createHash } from 'node:crypto';
import type { RaftdbClient } from '../client.js';
import { ttlMsMax, ttlMsMin } from '../duration.js';
import { hasCode } from '../errors.js';

/** The `ThrottlerStorageRecord` of `@nestjs/throttler`, which an application need not have installed. Times are in seconds. */
interface ThrottlerRecord {
  readonly totalHits: number;
  readonly timeToExpire: number;
  readonly isBlocked: boolean;
  readonly timeToBlockExpire: number;
}

interface Rule {
  readonly hitsMax: number;
  readonly windowMs: number;
  /** 0: a caller is refused only until the window ends. */
  readonly blockMs: number;
}

/** A counter after an increment, which it has counted or refused. */
interface Count {
  readonly isCounted: boolean;
  readonly value: number;
  /** Missing below feature level 10. The whole duration then stands in for it, so that no caller retries too early. */
  readonly remainingMs?: number;
}

/** The value of a counter during a block. The bound `min: 1` refuses its increment, whatever the limit is by then. */
const blocked = -1;

/**
 * A storage for `@nestjs/throttler` whose limits hold across all replicas: `storage: new RaftdbThrottlerStorage(store)`.
 * See `docs/reference/nest.md#rate-limits`.
 */
export class RaftdbThrottlerStorage {
  /** The blocks that are being written, by key. Transactions are not batched, so the refused calls of a burst share one. */
  private readonly startingBlocks = new Map<string, Promise<boolean>>();

  constructor(private readonly client: RaftdbClient) {
    if (typeof (client as Partial<RaftdbClient> | undefined)?.increment !== 'function') {
      throw new TypeError('RaftdbThrottlerStorage takes a RaftdbClient. In forRootAsync, add inject: [RaftdbClient].');
    }
  }

  /**
   * Counts a call. `ThrottlerGuard` calls this method.
   *
   * @throws RangeError for a negative `limit`, or a duration that no key can have. Nothing is counted then.
   */
  async increment(
    key: string,
    ttl: number,
    limit: number,
    blockDuration: number,
    name: string,
  ): Promise<ThrottlerRecord> {
    const rule = ruleOf(name, { ttl, limit, blockDuration });
    // A custom `generateKey` can return any text of a visitor, and need not include the throttler's name.
    return this.hit(`rates/${name}/${createHash('sha256').update(key).digest('hex')}`, rule);
  }

  private async hit(key: string, rule: Rule): Promise<ThrottlerRecord> {
    const { hitsMax, windowMs, blockMs } = rule;
    if (hitsMax === 0) {
      return refusal(rule, blockMs || windowMs);
    }
    const { isCounted, value, remainingMs } = await this.count(key, rule);
    if (isCounted) {
      return {
        totalHits: value,
        timeToExpire: secondsOf(remainingMs ?? windowMs),
        isBlocked: false,
        timeToBlockExpire: 0,
      };
    }
    if (value <= blocked || blockMs === 0) {
      return refusal(rule, remainingMs ?? (blockMs || windowMs));
    }
    // If the counter has changed meanwhile, another replica has started the block or the window has ended.
    return (await this.startBlock(key, value, rule)) ? refusal(rule, blockMs) : this.hit(key, rule);
  }

  private async count(key: string, { hitsMax, windowMs }: Rule): Promise<Count> {
    try {
      return {
        isCounted: true,
        ...(await this.client.increment(key, { min: 1, max: hitsMax, ttl: durationOf(windowMs) })),
      };
    } catch (error) {
      if (!hasCode(error, 'OUT_OF_RANGE')) {
        throw error;
      }
      return { isCounted: false, ...(error.details as Omit<Count, 'isCounted'>) };
    }
  }

  /** The block replaces the counter, so a new window follows it. @returns False if the counter no longer has `value`. */
  private startBlock(key: string, value: number, { blockMs }: Rule): Promise<boolean> {
    const started =
      this.startingBlocks.get(key) ??
      this.client
        .txn({ if: [{ key, value }], then: [{ op: 'put', key, value: blocked, ttl: durationOf(blockMs) }] })
        .then(({ succeeded }) => succeeded)
        .finally(() => this.startingBlocks.delete(key));
    this.startingBlocks.set(key, started);
    return started;
  }
}

/** Reads the options as the package's own storage does, which also takes fractions and a limit of `Infinity`. */
function ruleOf(name: string, options: Readonly<Record<'ttl' | 'limit' | 'blockDuration', number>>): Rule {
  const { ttl, limit, blockDuration } = options;
  const check = (option: keyof typeof options, isValid: boolean, expected: string): void => {
    if (!isValid) {
      throw new RangeError(`The ${option} of the throttler "${name}" must be ${expected}, not ${options[option]}.`);
    }
  };
  const isTtl = (ms: number): boolean => ms >= ttlMsMin && ms <= ttlMsMax;
  const ttlRange = `from ${ttlMsMin} to ${ttlMsMax} milliseconds`;
  check('limit', limit >= 0, 'at least 0');
  check('ttl', isTtl(ttl), ttlRange);
  check('blockDuration', blockDuration === 0 || isTtl(blockDuration), `0, or ${ttlRange}`);
  return { hitsMax: Math.min(Math.floor(limit), Number.MAX_SAFE_INTEGER), windowMs: ttl, blockMs: blockDuration };
}

function refusal({ hitsMax }: Rule, waitMs: number): ThrottlerRecord {
  const seconds = secondsOf(waitMs);
  return { totalHits: hitsMax + 1, timeToExpire: seconds, isBlocked: true, timeToBlockExpire: seconds };
}

function secondsOf(ms: number): number {
  return Math.ceil(ms / 1000);
}

/** A duration has at most nine digits. */
function durationOf(ms: number): string {
  return Math.ceil(ms) < 1e9 ? `${Math.ceil(ms)}ms` : `${secondsOf(ms)}s`;
}
