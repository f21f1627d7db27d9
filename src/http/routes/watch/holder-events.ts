import { holderJson } from '../../../services/lock/holder-json.js';
import type { EventsInfo, EventSink } from '../../../services/watch/hub/reader.js';
import type { Subscription } from '../../../services/watch/hub/subscription.js';
import type { KeyValueStore } from '../../../state-machine/index.js';
import { eventFormat } from './event-writer.js';
import type { EventForm } from './event-writer.js';

export interface HolderEventsOptions {
  readonly store: Pick<KeyValueStore, 'read' | 'revision'>;
  readonly lock: string;
  readonly form: EventForm;
  /** Whether the client knows the present holder: it hears of the next one. */
  readonly isKnown: boolean;
}

/** The keys that change with the holder of a lock. */
export function holderSubscription(lock: string, form: EventForm): Subscription {
  return { keys: [], prefixes: [`${lock}/`], hasPrevious: false, keysOnly: true, format: eventFormat(form) };
}

/**
 * Tells who holds a lock: the present holder first, then each that a change brings, or null. Holders that followed each other between
 * two events are left out.
 */
export class HolderEvents implements EventSink {
  /** Fence of the holder that was told of; 0: nobody. */
  private toldFence: number | null = null;

  constructor(
    private readonly inner: EventSink,
    private readonly options: HolderEventsOptions,
  ) {}

  write(bytes: Uint8Array, info: EventsInfo): boolean {
    if (info.kind === 'end' || (info.kind === 'progress' && (this.options.isKnown || this.toldFence !== null))) {
      return this.inner.write(bytes, info);
    }
    const { store, lock, form } = this.options;
    const holder = store.read().locks.holder(lock);
    const fence = holder?.fence ?? 0;
    if (fence === this.toldFence) {
      return true;
    }
    this.toldFence = fence;
    const revision = store.revision();
    const writer = eventFormat(form).createEncoder({ hasPrevious: false, keysOnly: true }, Infinity);
    // An event ends at a line break, which a value can only have between its tokens.
    const text = holder === null ? 'null' : holderJson(lock, holder).replace(/[\r\n]/g, ' ');
    writer.event('holder', revision, `{"revision":${revision},"holder":${text}}`);
    return this.inner.write(writer.take(), { kind: 'changes', lastId: revision });
  }

  end(): void {
    this.inner.end();
  }
}
