import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Problem } from '../../../src/http/index.js';
import { eventFormat } from '../../../src/http/routes/watch/event-writer.js';
import { LongPoll } from '../../../src/http/routes/watch/long-poll.js';
import { WatchHub } from '../../../src/services/watch/hub/hub.js';
import { WatchedStore } from './watched-store.js';

const subscription = { keys: ['a'], prefixes: [], hasPrevious: false, keysOnly: false, format: eventFormat('lines') };

const waitMs = 1000;

let watched: WatchedStore;
let hub: WatchHub;
let tasks: (() => void)[];

beforeEach(() => {
  jest.useFakeTimers();
  let nowMs = 0;
  tasks = [];
  watched = new WatchedStore(1_000_000);
  watched.put(['a', '"first"']);
  hub = new WatchHub({
    store: watched.store,
    // A turn is over after a piece of work or two.
    nowMs: () => (nowMs += 2),
    scheduler: { pause: (_workedMs, resume) => void tasks.push(resume) },
    onWatched: () => undefined,
  });
});

afterEach(() => {
  jest.useRealTimers();
});

/** What a client gets whose time is over some turns of the hub after a change. */
async function answerAfter(turns: number, { withPresent }: { readonly withPresent: boolean }): Promise<unknown> {
  const begin = { revision: watched.store.revision(), withPresent };
  const whenGone = () => new Problem('REVISION_GONE', '');
  const answer = new LongPoll(hub, {
    subscription,
    begin,
    waitMs,
    headers: [],
    whenGone,
    through: (sink) => sink,
    onStreamed: () => undefined,
  });
  if (!withPresent) {
    // It waits for a change.
    while (tasks.length > 0) {
      tasks.shift()?.();
    }
  }
  watched.put(['a', '"second"']);
  hub.wake();
  for (let count = 0; count < turns; count += 1) {
    tasks.shift()?.();
  }
  jest.advanceTimersByTime(waitMs);
  while (tasks.length > 0) {
    tasks.shift()?.();
  }
  const { body } = await answer.response;
  return JSON.parse(typeof body === 'string' ? body : 'null');
}

test.each([0, 1, 2, 3, 4])(
  'an answer without the change does not go beyond it, also when its time is over after %d turns',
  async (turns) => {
    const before = watched.store.revision();
    const answer = await answerAfter(turns, { withPresent: false });
    const change = { event: 'change', revision: before + 1 };
    const withChange = expect.objectContaining({ revision: before + 1, events: [expect.objectContaining(change)] });
    expect([{ revision: before, events: [] }, withChange]).toContainEqual(answer);
  },
);

test('an answer that begins with the present keys has them, however short its time is', async () => {
  const { events } = (await answerAfter(0, { withPresent: true })) as { events: unknown[] };
  expect(events.slice(0, 2)).toMatchObject([{ changes: [{ key: 'a', value: 'first' }] }, { event: 'synced' }]);
});
