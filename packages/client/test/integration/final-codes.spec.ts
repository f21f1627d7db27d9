import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { problemStatuses } from '../../../../src/shared/protocol/problems.js';
import { Random } from '../../../../src/shared/lib/random.js';
import { pick } from '../../../../test/support/draw.js';
import { RaftdbClient, RaftdbError } from '../../src/index.js';
import type { ErrorCode, Operation } from '../../src/index.js';
import { routeOf } from '../../src/requests/call.js';
import { isConclusive } from '../../src/requests/outcome.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { Writer } from '../../src/writer.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

/*
 * A write that fails with `mayHaveHappened: false` never takes effect. Here the first attempt of each generated call gets no response, and
 * reaches the real state machine before or after its copy, with other changes in between.
 */

const rounds = 200;
const routes = ['key', 'increment', 'txn', 'batch', 'erase', 'schema', 'lease', 'lock', 'token'];

let server: TestServer;
let other: RaftdbClient;

beforeAll(async () => {
  server = await startTestServer();
  other = new RaftdbClient(server.options());
});

afterAll(async () => {
  await other.close();
  await server.stop();
});

test.each(['after', 'before'])('no certain refusal is contradicted by an attempt that arrives %s it', async (order) => {
  const random = new Random(order.length);
  const met = new Set<string>();
  for (let round = 0; round < rounds; round += 1) {
    for (const row of await play(random, `${order}/${round}`, order === 'before')) {
      met.add(row);
    }
  }
  expect([...met]).toEqual(expect.arrayContaining([...finalRows(), 'LEASE_NOT_FOUND at batch']));
});

/** The refusals that the client takes for the result of a call, whatever becomes of its other attempts. */
function finalRows(): string[] {
  return (Object.keys(problemStatuses) as ErrorCode[]).flatMap((code) => {
    const verdict = { error: new RaftdbError('', { code, status: 400 }), happened: 'no', next: 'stop' } as const;
    return routes
      .filter((route) =>
        isConclusive({ kind: 'write', method: 'POST', path: `/${route}`, idempotencyKey: 'k' }, verdict),
      )
      .map((route) => `${code} at ${route}`);
  });
}

/** Makes a call for each of several keys, alone or in batches. @returns The certain refusals, as {@link finalRows} names them. */
async function play(random: Random, name: string, arrivesFirst: boolean): Promise<string[]> {
  const keys = Array.from({ length: 10 }, (_, number) => `${name}/key${number}`);
  const { lease } = await other.request<{ lease: string }>('POST', '/lease', { body: { ttl: '1h' } });
  const { fence } = await other.request<{ fence: number }>('POST', `/lock/${name}`, { body: { ttl: '1h' } });
  const disturb = async (own: readonly string[]): Promise<void> => {
    for (const key of own) {
      await (random.chance(0.5) ? other.delete(key) : other.put(key, pick(random, [0, 0, 5, 'text'])));
    }
    const ends = [`/lease/${lease}`, `/lock/${name}?fence=${fence}`].filter(() => random.chance(0.5));
    await Promise.allSettled(ends.map((path) => other.request('DELETE', path)));
    await server.skip(pick(random, [0, 0, 3000]));
  };
  const changed = new Set<string>();
  const deliver = async (send: () => Promise<{ text(): Promise<string> }>, own: readonly string[]): Promise<void> => {
    const revisions = () => Promise.all(own.map(async (key) => (await other.getItem(key))?.modRevision));
    const before = await revisions();
    await (await send()).text();
    (await revisions()).forEach((revision, at) => revision === before[at] || changed.add(own[at] ?? ''));
  };

  const held = new Map<string | undefined, () => Promise<void>>();
  const routeByKey = new Map<string, string>();
  const options = optionsThrough(server, async ({ path, headers, body }, send) => {
    const own = keys.filter((key) => `${decodeURIComponent(path)} ${JSON.stringify(body)}`.includes(key));
    if (own.length === 0 || held.has(headers['idempotency-key'])) {
      return send();
    }
    own.forEach((key) => routeByKey.set(key, routeOf(path)));
    held.set(headers['idempotency-key'], () => deliver(send, own));
    if (arrivesFirst) {
      await deliver(send, own);
      await disturb(own);
    }
    throw new Error('the connection was reset');
  });
  // The copy goes to the other endpoint without a pause.
  const client = new RaftdbClient({ ...options, endpoints: ['127.0.0.1', '127.0.0.2'], batching: random.chance(0.3) });
  await disturb(keys);
  // The client learns the log time, and that the store takes batches.
  await Promise.all(['x', 'y', 'z'].map((key) => client.put(key, 0)));
  const writer = new Writer(client.parts.requester, random.chance(0.2) ? { lock: name, fence } : null);
  const results = await Promise.allSettled(keys.map((key) => generatedCall(random, writer, { key, lease })));
  if (!arrivesFirst) {
    await disturb(keys);
    for (const arrive of held.values()) {
      await arrive();
    }
  }
  await client.close();

  return keys.flatMap((key, at) => {
    const error = results[at]?.status === 'rejected' ? (results[at].reason as RaftdbError) : null;
    if (error === null || error.mayHaveHappened) {
      return [];
    }
    const row = `${error.code} at ${routeByKey.get(key)}`;
    expect({ key, row, hasTakenEffect: changed.has(key) }).toEqual({ key, row, hasTakenEffect: false });
    return [row];
  });
}

function generatedCall(random: Random, writer: Writer, { key, lease }: Record<'key' | 'lease', string>) {
  const lifetime = pick(random, [{}, { lease }, { lease }, { ttl: '1h' }]);
  const putOptions = { ...lifetime, keepTtl: pick(random, [true, false]) };
  const condition = pick(random, [{}, {}, { ifMissing: true }, { ifRevision: '*' as const }]);
  const bounds = pick(random, [{}, { max: 1 }, { min: 2 }]);
  const operation = (): Operation =>
    pick<Operation>(random, [
      { op: 'put', key, value: 1, ...pick(random, [{}, putOptions]) },
      { op: 'increment', key, ...bounds, ...lifetime },
      { op: 'delete', key },
    ]);
  return pick<() => Promise<unknown>>(random, [
    () => writer.put(key, 1, { ...putOptions, ...condition }),
    () => writer.put(key, 1, putOptions),
    () => writer.putRaw(key, new Uint8Array([1]), putOptions),
    () => writer.putMany({ [key]: 1 }, lifetime),
    () => writer.delete(key, condition),
    () => writer.deletePrefix(key, { literal: true }),
    () => writer.increment(key, { ...bounds, ...lifetime }),
    () => writer.txn({ if: [{ key, exists: true }], then: [operation()], else: [operation()] }),
  ])();
}
