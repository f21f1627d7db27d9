import dns from 'node:dns';
import { once } from 'node:events';
import { get } from 'node:http';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it, jest } from '@jest/globals';
import { DataSource } from 'typeorm';
import { MemberClient } from '../../../../src/cluster/client/member-client.js';
import { requestJson } from '../../../../src/platform/process/request-json.js';
import { openDataSource } from '../../../../src/storage/postgres/open-data-source.js';
import { toPostgresError } from '../../../../src/storage/postgres/postgres-error.js';
import { postgresPlainOptions } from '../../../../src/storage/postgres/postgres-options.js';
import { exportAgent } from '../../../../src/http/telemetry/traces/export-agent.js';
import { patienceMs as timeoutMs } from '../../../support/eventually.js';

const { signal } = new AbortController();
const postgres = { kind: 'postgres', password: null, schema: 'test', timeoutMs, acceptsWeak: false } as const;

const connectors: Record<string, (url: URL) => Promise<unknown>> = {
  member: ({ host }) => MemberClient.plain.status(host, { timeoutMs, signal }),
  issuer: ({ host }) => requestJson(`https://${host}`, { signal }),
  collector: (url) => once(get(url, { agent: exportAgent(url, {}) }), 'response'),
  database: async ({ host }) =>
    openDataSource(new DataSource(await postgresPlainOptions({ ...postgres, url: `postgres://test@${host}/test` }))),
};

afterEach(() => {
  jest.restoreAllMocks();
});

it.each(Object.entries(connectors))('a node reaches a known %s while DNS fails', async (name, connect) => {
  let accepted = 0;
  const server = createServer((socket) => {
    accepted += 1;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(`http://${name}.test:${(server.address() as AddressInfo).port}`);
  for (const error of [null, Object.assign(new Error('down'), { code: 'EAI_AGAIN' })]) {
    jest.spyOn(dns, 'lookup').mockImplementation((...call: unknown[]) => {
      process.nextTick(call.at(-1) as () => void, error, [{ address: '127.0.0.1', family: 4 }]);
    });
    await connect(url).catch(() => null);
  }
  server.close();
  expect(accepted).toBe(2);
});

it('the error of a connection to Postgres names a lookup that hangs', async () => {
  jest.spyOn(dns, 'lookup').mockImplementation(() => undefined);
  const options = await postgresPlainOptions({ ...postgres, url: 'postgres://test@hung.test/test', timeoutMs: 1000 });
  expect(await openDataSource(new DataSource(options)).catch(toPostgresError)).toMatchObject({
    code: 'DISCONNECTED',
    message: expect.stringContaining('DNS lookups of hung.test are slow'),
  });
});
