import { encodeCommand, KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command, CommandEnvelope, CommandResult } from '../../../src/state-machine/index.js';

/** A store at some level that takes commands one after the other. */
export class Driver {
  store = new KeyValueStore();
  timeMs = 0;
  private index = 0;

  constructor(level: number) {
    this.apply({ kind: 'level', level, revisionBump: 0 });
  }

  apply(command: Command, head: Partial<CommandEnvelope> = {}): CommandResult {
    this.index += 1;
    const data = encodeCommand({ idempotency: null, ...head, command });
    return this.store.apply({ index: this.index, timeMs: this.timeMs, data });
  }

  /** Another store, loaded from a snapshot of this one. */
  reloaded(): KeyValueStore {
    const store = new KeyValueStore();
    const reader = store.startRestore();
    for (const piece of this.store.snapshot()) {
      reader.add(piece);
    }
    reader.finish();
    return store;
  }
}
