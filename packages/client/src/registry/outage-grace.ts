import type { Change } from '../../../../src/shared/protocol/answers.js';
import type { Cancel } from '../runtime.js';
import type { EventFilter, FilterContext } from '../watching/cached-keys.js';
import type { WatchEvent } from '../watching/watch.js';

/** Enough for an instance to give up a silent node, back off and register again. */
const graceMs = 10_000;

/** Each further outage restarts the grace, but a watch that keeps breaking must not keep a dead instance for ever. */
const restartsMax = 5;

/**
 * Keeps instances listed for a moment that have expired during an outage, or are missing after a restore. They have probably lost the
 * store like this client, and are about to register again.
 */
export class OutageGrace<Value> implements EventFilter<Value> {
  /** The keys that the copy has and the store lacks, each with the end of its grace. */
  private readonly missing = new Map<string, Cancel>();

  constructor(private readonly context: FilterContext<Value>) {}

  filter(event: WatchEvent<Value>): WatchEvent<Value> {
    if (event.type === 'change') {
      return { ...event, changes: event.changes.filter((change) => this.passes(change)) };
    }
    if (event.type !== 'present') {
      return event;
    }
    const { cache } = this.context;
    const absent = new Set(cache.keys());
    for (const { key } of event.items) {
      absent.delete(key);
      this.forget(key);
    }
    for (const key of absent) {
      this.keep(key, graceMs);
    }
    return { ...event, items: [...event.items, ...[...absent].flatMap((key) => cache.getItem(key) ?? [])] };
  }

  /** Of the grace that follows the latest outage. */
  private get leftMs(): number {
    const { loop, scope } = this.context;
    return loop.recoveredMs + graceMs - scope.runtime.nowMs();
  }

  private passes(change: Change<Value>): boolean {
    const { leftMs } = this;
    if (change.type === 'delete' && change.reason === 'expired' && leftMs > 0) {
      this.keep(change.key, leftMs);
      return false;
    }
    this.forget(change.key);
    return true;
  }

  private keep(key: string, ms: number, restarts = 0): void {
    if (!this.missing.has(key)) {
      this.missing.set(key, this.context.scope.setTimer(this.endGrace.bind(this, key, restarts), ms));
    }
  }

  private forget(key: string): void {
    this.missing.get(key)?.();
    this.missing.delete(key);
  }

  /** During another outage the list stays as it is. */
  private endGrace(key: string, restarts: number): void {
    const { loop, cache, apply } = this.context;
    this.forget(key);
    if (loop.status.state !== 'active') {
      this.keep(key, graceMs, restarts);
    } else if (this.leftMs > 0 && restarts < restartsMax) {
      this.keep(key, this.leftMs, restarts + 1);
    } else {
      apply({ type: 'change', revision: cache.revision, changes: [{ type: 'delete', key, reason: 'expired' }] });
    }
  }
}
