import type { BackgroundStatus } from '../lifetime/background-loop.js';
import type { CachedKeys, CacheOptions } from '../watching/cached-keys.js';
import { OutageGrace } from './outage-grace.js';

export interface DiscoverOptions extends CacheOptions {
  /**
   * What happens if the list cannot be loaded within `timeoutMs`. With `fail` (default), the call rejects. With
   * `empty`, it resolves with an empty list at that time and keeps trying, as `status` and `onError` report. It still
   * rejects if the store refuses it before then, for example for lack of permission.
   */
  readonly whenUnreachable?: 'fail' | 'empty' | undefined;
}

export interface Instance<Value = unknown> {
  readonly id: string;
  /** What it has registered, such as its address. */
  readonly value: Value;
}

/** A live list of the instances of a service, which is read without a request. It is kept during an outage. */
export class Discovery<Value = unknown> {
  private list: { readonly revision: number; readonly instances: readonly Instance<Value>[] } | null = null;

  /** @param turn - Differs between clients, so that they do not all begin with the same instance. @internal */
  constructor(
    private readonly copy: CachedKeys<Value>,
    private readonly prefix: string,
    private turn: number,
  ) {
    copy.persistWith((context) => new OutageGrace(context));
    // The revision alone would miss a rebuilt cluster, and the end of a grace.
    copy.onChange(() => {
      this.list = null;
    });
  }

  /** The instances as `{ id, value }`, in the order of their IDs. */
  get instances(): readonly Instance<Value>[] {
    const { copy, prefix } = this;
    if (this.list?.revision !== copy.revision) {
      const instances = [...copy.entries()]
        .map(([key, value]) => ({ id: key.slice(prefix.length), value }))
        .filter(({ id }) => /^[^/]+$/.test(id))
        .sort((left, right) => (left.id < right.id ? -1 : 1));
      this.list = { revision: copy.revision, instances };
    }
    return this.list.instances;
  }

  /** Whether the list is up to date. */
  get status(): BackgroundStatus {
    return this.copy.status;
  }

  /** Returns each instance in turn, or undefined if there is none. */
  pick(): Instance<Value> | undefined {
    const { instances } = this;
    this.turn += 1;
    return instances[this.turn % instances.length];
  }

  /** Calls `listener` with the instances after each change. It returns a function that unsubscribes. */
  onChange(listener: (instances: readonly Instance<Value>[]) => void): () => void {
    return this.copy.onChange(() => {
      listener(this.instances);
    });
  }

  /** Stops updating the list. */
  close(): void {
    this.copy.close();
  }
}

/** The prefix of a service's instances. The slash keeps `web` from listing those of `web2`. */
export function folderOf(service: string): string {
  return service === '' || service.endsWith('/') ? service : `${service}/`;
}
