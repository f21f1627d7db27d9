import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { EtcdLock } from '../../../scripts/bench/leases/etcd-lock.js';
import { JsonClient } from '../../../scripts/bench/leases/json-client.js';

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
});

/** A client of a server that gives these answers in turn, and the paths that it was asked for. */
async function clientOf(answers: readonly (readonly [status: number, body: object])[]) {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    request.resume().on('end', () => {
      const [status, body] = answers[asked.length] ?? [500, {}];
      asked.push(request.url ?? '');
      response.statusCode = status;
      response.end(JSON.stringify(body));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const [client] = await JsonClient.openAll(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, 1);
  if (client === undefined) {
    throw new Error('no client was opened');
  }
  return { client, asked };
}

const header = { revision: '7' };

it('an answer is read as JSON, and a refusal fails with its body', async () => {
  const { client } = await clientOf([
    [200, { fence: 3 }],
    [409, { code: 'LOCKED' }],
  ]);
  const request = { method: 'POST', path: '/lock/a', body: '{}' } as const;
  expect(await client.ask(request)).toEqual({ fence: 3 });
  await expect(client.ask(request)).rejects.toThrow('POST /lock/a');
  client.close();
});

it("etcd's recipe waits until the key before its own is deleted, and looks again", async () => {
  const { client, asked } = await clientOf([
    [200, { ID: '10' }],
    [200, { header, responses: [{}, { response_range: { header, kvs: [{ key: 'YQ==', create_revision: '5' }] } }] }],
    [200, { header, kvs: [{ key: 'YQ==', create_revision: '5' }] }],
    [200, { result: { events: [{ type: 'DELETE' }] } }],
    [200, { header }],
    [200, { header, responses: [{}, { response_range: { header, kvs: [{ key: 'Yg==', create_revision: '7' }] } }] }],
  ]);
  const lock = await EtcdLock.open(client, 'lock');
  await lock.acquire();
  const first = ['/v3/lease/grant', '/v3/kv/txn', '/v3/kv/range', '/v3/watch', '/v3/kv/range'];
  expect(asked).toEqual(first);
  // A key that is the oldest holds the lock at once.
  await lock.acquire();
  expect(asked).toEqual([...first, '/v3/kv/txn']);
  client.close();
});
