import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, jest, test } from '@jest/globals';
import { eventFormat } from '../../../src/http/routes/watch/event-writer.js';
import { Position } from '../../../src/services/watch/hub/position.js';
import { Stream } from '../../../src/services/watch/hub/stream.js';
import { WatchedStore } from './watched-store.js';

test('a stream that stops within a revision keeps none of the history alive', async () => {
  const watched = new WatchedStore(1_000_000);
  watched.put(...Array.from({ length: 200 }, (_, place) => [`k${place}`, '1'] as const));
  const { store } = watched;
  const { keyspace } = store.read();
  const { historyReader } = keyspace;
  const changesAfter = historyReader.changesAfter.bind(historyReader);
  let changes: WeakRef<object> | undefined;
  historyReader.changesAfter = (...from) => {
    const created = changesAfter(...from);
    changes = new WeakRef(created);
    return created;
  };
  jest.spyOn(keyspace, 'historyReader', 'get').mockReturnValue(historyReader);
  const subscription = { keys: [], prefixes: [''], hasPrevious: true, keysOnly: false, format: eventFormat('sse') };
  const stream = new Stream(subscription, '', new Position(0), { batch: 65_536, part: 65_536 });
  expect([stream.read(store, () => true), changes?.deref()]).toEqual([false, expect.anything()]);

  await nextTurn();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  expect(changes?.deref()).toBeUndefined();
  expect(stream.read(store, () => false)).toBe(true);
  expect(
    Buffer.from(stream.batch?.bytes ?? [])
      .toString()
      .match(/"k\d+"/g),
  ).toHaveLength(200);
});
