import { describe, expect, test } from '@jest/globals';
import { eventFormat } from '../../../src/http/routes/watch/event-writer.js';
import { decodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { WatchHub } from '../../../src/services/watch/hub/hub.js';
import type { Reader } from '../../../src/services/watch/hub/reader.js';
import { eraseLevel } from '../../../src/state-machine/commands/levels.js';
import { encodeCommand, historyLevel, keyEraseLevel } from '../../../src/state-machine/index.js';
import { pick } from '../../support/draw.js';
import { EventReader } from '../../support/watch/events.js';
import { ReaderCheck } from '../../support/watch/reader-check.js';
import type { Wanted } from '../../support/watch/reader-check.js';
import { WatchedStore } from './watched-store.js';

const wantedKinds: readonly Wanted[] = [
  { keys: [], prefixes: [''] },
  { keys: [], prefixes: ['a', 'a1'] },
  { keys: ['b1', 'b2', 'none'], prefixes: [] },
  { keys: ['a1', 'b1'], prefixes: ['a', 'c'] },
];

/** A client that loses its connection now and then, and sometimes stops reading. */
class Client {
  readonly check: ReaderCheck;
  readonly problems: string[] = [];
  private reader: Reader | null = null;
  private events = new EventReader();
  /** Bytes that the socket would take; what is above waits. */
  private room = 0;

  constructor(
    private readonly hub: WatchHub,
    private readonly watched: WatchedStore,
    private readonly wanted: Wanted,
    since: number | null,
  ) {
    this.check = new ReaderCheck(watched.truth, wanted, since);
  }

  connect(): void {
    const { cursor } = this.check;
    const begin = { revision: cursor < 0 ? this.watched.store.revision() : cursor, withPresent: cursor < 0 };
    const subscription = { ...this.wanted, hasPrevious: true, keysOnly: false, format: eventFormat('sse') };
    this.events = new EventReader();
    this.room = 1000;
    this.reader = this.hub.add(subscription, begin, {
      write: (bytes) => {
        this.room -= bytes.length;
        for (const event of this.events.add(decodeText(bytes))) {
          const problem = this.check.take(event);
          if (problem !== null) {
            this.problems.push(problem);
          }
        }
        return this.room > 0;
      },
      end: () => undefined,
    });
  }

  disconnect(): void {
    if (this.reader !== null) {
      this.hub.remove(this.reader);
      this.reader = null;
      this.check.disconnect();
    }
  }

  /** Reads what waits. */
  drain(): void {
    this.room = 1000;
    if (this.reader === null) {
      this.connect();
    } else {
      this.hub.resume(this.reader);
    }
  }
}

describe.each([
  ['without erases', historyLevel],
  ['between erases', keyEraseLevel],
])('%s, every reader gets exactly the changes that it asked for', (_what, level) => {
  test.each(Array.from({ length: 20 }, (_, seed) => seed))('whatever happens to its connection (seed %d)', (seed) => {
    const random = new Random(seed);
    const watched = new WatchedStore(
      random.chance(0.5) ? 1_000_000 : random.between({ from: 1000, until: 20_000 }),
      level,
    );
    const tasks: (() => void)[] = [];
    let nowMs = 0;
    const hub = new WatchHub({
      store: watched.store,
      // Time passes with each look, so that work is cut at every place.
      nowMs: () => (nowMs += random.chance(0.3) ? 2 : 0),
      scheduler: { pause: (_workedMs, resume) => void tasks.push(resume) },
      onWatched: () => undefined,
      sizes: { batch: 300, part: 500 },
    });
    const clients = Array.from(
      { length: 12 },
      () => new Client(hub, watched, pick(random, wantedKinds), random.chance(0.5) ? null : 0),
    );
    const step = (): void => {
      const client = pick(random, clients);
      if (random.chance(0.1)) {
        client.disconnect();
      } else if (random.chance(0.3)) {
        client.drain();
      }
      if (random.chance(0.02)) {
        nowMs += 20_000;
        hub.tick();
      }
      if (level === keyEraseLevel && random.chance(0.02)) {
        watched.erase(pick(random, ['a1', 'a2', 'b1', 'b5', 'c1']));
        hub.wake();
      }
      if (random.chance(0.004)) {
        watched.reload(random);
        hub.wake();
      }
      if (random.chance(0.5)) {
        tasks.shift()?.();
      }
    };
    for (let count = 0; count < 1500; count += 1) {
      if (random.chance(0.4)) {
        watched.change(random);
        hub.wake();
      }
      step();
    }
    watched.catchUp();
    hub.wake();
    const isBehind = ({ check }: Client): boolean => check.cursor < watched.store.revision();
    for (let round = 0; round < 3000 && (round < 20 || tasks.length > 0 || clients.some(isBehind)); round += 1) {
      clients.forEach((client) => {
        client.drain();
      });
      tasks.shift()?.();
      if (round % 100 === 99) {
        nowMs += 20_000;
        hub.tick();
      }
    }
    expect(clients.flatMap(({ problems }) => problems)).toEqual([]);
    expect(clients.map(({ check }) => check.cursor)).toEqual(clients.map(() => watched.store.revision()));
  });
});

test.each([1, 2, 3])('no earlier change follows `gone` if the history shrinks after %d steps of reading', (steps) => {
  const watched = new WatchedStore(1_000_000);
  for (let count = 0; count < 200; count += 1) {
    watched.put([count < 150 ? 'other' : 'a', String(count)]);
  }
  const tasks: (() => void)[] = [];
  let nowMs = 0;
  const hub = new WatchHub({
    store: watched.store,
    // Each look at the clock interrupts the reading.
    nowMs: () => (nowMs += 100),
    scheduler: { pause: (_workedMs, resume) => void tasks.push(resume) },
    onWatched: () => undefined,
    sizes: { batch: 300, part: 500 },
  });
  const client = new Client(hub, watched, { keys: ['a'], prefixes: [] }, 0);
  client.connect();
  for (let step = 0; step < steps; step += 1) {
    tasks.shift()?.();
  }
  watched.apply({ kind: 'history', bytesMax: 2000, sinceRevision: 0, epochMs: 0 });
  for (let round = 0; round < 100; round += 1) {
    client.drain();
    tasks.shift()?.();
  }
  expect([client.problems, client.check.cursor]).toEqual([[], 200]);
});

test('an idle reader soon gets a revision from which it can resume after an erase', () => {
  const watched = new WatchedStore(1_000_000);
  watched.apply({ kind: 'level', level: eraseLevel, revisionBump: 0 });
  const tasks: (() => void)[] = [];
  const hub = new WatchHub({
    store: watched.store,
    nowMs: () => 0,
    scheduler: { pause: (_workedMs, resume) => void tasks.push(resume) },
    onWatched: () => undefined,
  });
  const sink = { write: () => true, end: () => undefined };
  const subscription = { keys: ['a'], prefixes: [], hasPrevious: false, keysOnly: false, format: eventFormat('sse') };
  const reader = hub.add(subscription, { revision: 0, withPresent: false }, sink);
  const idAfter = (change: () => void): number => {
    change();
    hub.wake();
    hub.tick();
    while (tasks.length > 0) {
      tasks.shift()?.();
    }
    return reader.lastId;
  };

  expect(
    idAfter(() => {
      watched.put(['other', 'leaked']);
    }),
  ).toBe(0);
  const erase = encodeCommand({ idempotency: null, command: { kind: 'erase', key: 'other' } });
  expect(idAfter(() => watched.store.apply({ index: 5, timeMs: 5, data: erase }))).toBe(1);
});
