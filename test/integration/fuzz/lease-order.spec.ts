import { expect, jest, test } from '@jest/globals';
import { encodeCommand, KeyValueStore, levelMax } from '../../../src/state-machine/index.js';
import { startHttp } from '../../support/http/http-harness.js';
import { Replicas } from '../../tools/fuzz/replicas.js';

test.each([
  [4, 'cab'],
  [5, 'abc'],
])('at level %i the keys c, a and b of a lease are deleted in the order %s', async (level, order) => {
  const http = await startHttp({}, { level: 0 });
  // The requests stand in for the log of an earlier release, since a node refuses them at such a level.
  jest.spyOn(http.raft, 'level', 'get').mockReturnValue(levelMax);
  try {
    const { app, store } = http;
    const replicas = new Replicas(store, new KeyValueStore());
    for (const command of [
      { kind: 'level', level, revisionBump: 0 },
      { kind: 'history', bytesMax: 100_000, sinceRevision: 0, epochMs: 1e12 },
    ] as const) {
      store.apply({ index: 0, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
    }
    const granted = await app.inject({ method: 'POST', url: '/lease', payload: { ttl: '1h' } });
    const { lease } = granted.json<{ lease: string }>();
    for (const key of ['c', 'a', 'b']) {
      await app.inject({ method: 'PUT', url: `/key/${key}?lease=${lease}`, payload: '1' });
    }
    const since = store.revision();
    replicas.reload();
    await app.inject({ method: 'DELETE', url: `/lease/${lease}` });
    replicas.verify();
    replicas.reload();
    const { body } = await app.inject(`/watch?since=${since}&wait=1m`);
    expect(body.match(/(?<="key":")./g)?.join('')).toBe(order);
  } finally {
    await http.close();
  }
});
