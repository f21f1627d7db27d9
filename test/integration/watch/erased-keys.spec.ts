import { beforeEach, expect, test } from '@jest/globals';
import { eventFormat } from '../../../src/http/routes/watch/event-writer.js';
import { WatchHub } from '../../../src/services/watch/hub/hub.js';
import type { Subscription } from '../../../src/services/watch/hub/subscription.js';
import { decodeText } from '../../../src/shared/lib/bytes.js';
import { keyEraseLevel } from '../../../src/state-machine/index.js';
import { range, remove } from '../../support/digests/builders.js';
import { EventReader } from '../../support/watch/events.js';
import type { WatchedEvent } from '../../support/watch/events.js';
import { WatchedStore } from './watched-store.js';

let watched: WatchedStore;
let hub: WatchHub;
let tasks: (() => void)[];

beforeEach(() => {
  watched = new WatchedStore(1_000_000, keyEraseLevel);
  tasks = [];
  let nowMs = 0;
  hub = new WatchHub({
    store: watched.store,
    // Each look at the clock interrupts the reading.
    nowMs: () => (nowMs += 100),
    scheduler: { pause: (_workedMs, resume) => void tasks.push(resume) },
    onWatched: () => undefined,
    sizes: { batch: 300, part: 500 },
  });
});

function watch(
  wanted: Partial<Subscription>,
  begin = { revision: watched.store.revision(), withPresent: false },
): WatchedEvent[] {
  const subscription = {
    keys: [],
    prefixes: [],
    hasPrevious: false,
    keysOnly: false,
    format: eventFormat('sse'),
    ...wanted,
  };
  const [reader, events] = [new EventReader(), new Array<WatchedEvent>()];
  const write = (bytes: Uint8Array): boolean => events.push(...reader.add(decodeText(bytes))) >= 0;
  hub.add(subscription, begin, { write, end: () => undefined });
  return events;
}

function work(turns = Infinity): void {
  hub.wake();
  for (let turn = 0; turn < turns && tasks.length > 0; turn += 1) {
    tasks.shift()?.();
  }
}

const wordsOf = (events: readonly WatchedEvent[]): string[] =>
  events.filter(({ event }) => event !== 'progress').map(({ event, revision }) => `${event} ${revision}`);

test('a deletion that is erased at once reaches all readers but those that want the previous value', () => {
  watched.put(['k', '"leaked"']);
  const [plain, previous] = [watch({ keys: ['k'] }), watch({ keys: ['k'], hasPrevious: true })];
  work();

  watched.apply(remove('k'));
  watched.erase('k');
  watched.put(['k', '"new"']);
  work();

  expect([wordsOf(plain), wordsOf(previous)]).toEqual([['change 2', 'change 3'], ['gone 3']]);
});

test('only the readers that have missed an erased value lose track', () => {
  const [covering, other] = [watch({ prefixes: [''] }), watch({ prefixes: ['o'], hasPrevious: true })];
  work();

  watched.put(['k', '"leaked"'], ['other', '1']);
  watched.put(['k', '"new"'], ['other', '2']);
  watched.erase('k');
  work();

  expect(covering.at(-1)).toMatchObject({ event: 'gone', revision: 2, oldest: 2 });
  expect([wordsOf(covering), wordsOf(other)]).toEqual([['gone 2'], ['change 1', 'change 2']]);
});

test.each([
  ['a prefix', { prefixes: ['k'] }],
  ['keys', { keys: range(90).map((number) => `k${number + 10}`) }],
])('the present keys of %s end with a gap if one that is still to come is erased', (_what, wanted) => {
  watched.put(...range(90).map((number) => [`k${number + 10}`, '"leaked"'] as const));
  const events = watch(wanted, { revision: 1, withPresent: true });
  work(2);
  watched.put(['k99', '"new"']);
  watched.erase('k99');
  work();

  expect(wordsOf(events).at(-1)).toBe('gone 2');
  expect(JSON.stringify(events)).not.toMatch(/k99|synced/);
});

test('a reader in the middle of the history goes on after an erase of another key', () => {
  range(500).forEach((number) => {
    watched.put([number < 499 ? 'other' : 'k', String(number)]);
  });
  const { written } = watched.store.peek().keyspace.history;
  const events = watch({ keys: ['k'] }, { revision: 0, withPresent: false });
  work(3);

  watched.erase('other');
  work();

  expect(watched.store.peek().keyspace.history.written).toBeGreaterThan(written);
  expect(wordsOf(events)).toEqual(['change 500']);
});
