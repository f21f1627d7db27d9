import type { BackgroundStatus } from '../lifetime/background-loop.js';
import type { CachedKeys, CacheOptions } from '../watching/cached-keys.js';
import { OutageGrace } from './outage-grace.js';

export interface DiscoverOptions extends CacheOptions {
  /** What happens if the list cannot be loaded within `timeoutMs`. `fail` (default) rejects. `empty` starts without instances, and keeps trying. */
  readonly whenUnreachable?: 'fail' | 'empty' | undefined;
}

export interface Instance<Value = unknown> {
  readonly id: string;
  /** What it has registered, such as its address. */
  readonly value: Value;
}

/** A live list of the instances of a service, which is read without a request. It keeps its last state during an outage. */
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

  /** In the order of their ids. */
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

  get status(): BackgroundStatus {
    return this.copy.status;
  }

  /** Each instance in turn. Undefined if there is none. */
  pick(): Instance<Value> | undefined {
    const { instances } = this;
    this.turn += 1;
    return instances[this.turn % instances.length];
  }

  /** Calls `listener` with the instances after each change. @returns How to stop that. */
  onChange(listener: (instances: readonly Instance<Value>[]) => void): () => void {
    return this.copy.onChange(() => {
      listener(this.instances);
    });
  }

  /** The list stays as it is from now on. */
  close(): void {
    this.copy.close();
  }
}

/** The prefix of a service's instances. The slash keeps `web` from listing those of `web2`. */
export function folderOf(service: string): string {
  return service === '' || service.endsWith('/') ? service : `${service}/`;
}
