import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { RaftdbClient } from 'raftdb-client';
import { RaftdbModule } from 'raftdb-client/nestjs';
import { TestServer } from 'raftdb-client/testing';
import { DailyReport } from '../../src/reports/daily-report.js';

let server: TestServer;
let store: RaftdbClient;

beforeEach(async () => {
  server = await TestServer.start();
  store = new RaftdbClient(server.options());
});

afterEach(async () => {
  await store.close();
  await server.stop();
});

it('keeps the first report of a day if its run is repeated', async () => {
  const run = { dueAt: new Date('2030-01-01T02:00:00Z'), attempt: 1, manual: false };
  for (const order of ['orders/done/1', 'orders/done/2']) {
    await store.put(order, {});
    await store.lock('locks/test', (held) => new DailyReport(store).write(held, run));
  }
  expect(await store.get('reports/2030-01-01')).toMatchObject({ orders: 1 });
});

it('writes a report when a run is requested', async () => {
  const events = store.watch({ prefixes: 'reports/' });
  await store.put('jobs/daily-report/trigger', true);
  const app = await Test.createTestingModule({
    imports: [RaftdbModule.forRoot(server.options())],
    providers: [DailyReport],
  }).compile();
  try {
    await app.init();
    expect((await events.next()).value).toMatchObject({ changes: [{ value: { orders: 0 } }] });
  } finally {
    await app.close();
  }
});
