import { encodeText } from '../../../src/shared/lib/bytes.js';
import type { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand, historyLevel, KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import { pick } from '../../support/draw.js';
import { Model } from '../../support/state-machine/model.js';
import { TrueChanges } from '../../support/watch/true-changes.js';

const limits = { entriesMax: 10, bytesMax: 10_000 };

/** A store whose changes are known from a plain model. */
export class WatchedStore {
  readonly store = new KeyValueStore(limits);
  readonly truth = new TrueChanges();
  private readonly model = new Model(limits);
  private readonly log: Uint8Array[] = [];
  /** Entries of the log that the store has applied. */
  private index = 0;

  constructor(historyBytes: number, level = historyLevel) {
    this.apply({ kind: 'level', level, revisionBump: 0 });
    this.apply({ kind: 'history', bytesMax: historyBytes, sinceRevision: 0, epochMs: 0 });
  }

  apply(command: Command): void {
    const envelope = { idempotency: null, command };
    this.log.push(encodeCommand(envelope));
    this.catchUp();
    this.model.apply(envelope, this.log.length);
    this.truth.note(this.model.revision, this.model.keys);
  }

  /** It changes no key, so the model and the true changes stay as they are. */
  erase(key: string): void {
    this.log.push(encodeCommand({ idempotency: null, command: { kind: 'erase', key } }));
    this.catchUp();
  }

  /** The node loads its data again. For now it has some of the log. */
  reload(random: Random): void {
    const until = random.between({ from: 2, until: this.log.length + 1 });
    this.store.reset();
    this.index = 0;
    this.catchUp(until);
  }

  /** Applies the log up to entry `until`. */
  catchUp(until = this.log.length): void {
    for (const data of this.log.slice(this.index, until)) {
      this.index += 1;
      this.store.apply({ index: this.index, timeMs: this.index, data });
    }
  }

  put(...entries: (readonly [key: string, value: string])[]): void {
    const encoded = entries.map(([key, value]) => ({ key, value: encodeText(value) }));
    this.apply({ kind: 'put', entries: encoded, condition: null });
  }

  /** Changes some of the keys a0 to c9. */
  change(random: Random): void {
    const key = (): string => `${pick(random, ['a', 'b', 'c'])}${random.between({ from: 0, until: 10 })}`;
    const value = random.chance(0.1)
      ? '{\n "a": [1,\r\n 2]}'
      : JSON.stringify('v'.repeat(random.between({ from: 0, until: 60 })));
    if (random.chance(0.02)) {
      this.apply({ kind: 'deletePrefix', prefix: pick(random, ['a', 'b', 'c']) });
    } else if (random.chance(0.3)) {
      this.apply({ kind: 'delete', key: key(), condition: null });
    } else {
      const keys = new Set(Array.from({ length: random.chance(0.2) ? 20 : 1 }, key));
      this.put(...[...keys].map((each) => [each, value] as const));
    }
  }
}
