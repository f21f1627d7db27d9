import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { RaftdbClient } from '../../src/index.js';
import { outcomeAfter, problem, scriptedClient, useVirtualTime } from '../support/scripted-client.js';
import type { Sent } from '../support/scripted-client.js';

const bytes = Uint8Array.of(1, 255);

const bodyOf = (request: Sent): unknown => (request as Sent & { readonly body: unknown }).body;

const invalid = (detail: string): Response => problem(400, 'INVALID_PARAMETER', { detail });

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

describe.each([
  ['0.2.0', 'This route takes ttl, lease behind the path.', 'There is no such member here. Known are op, key, value.'],
  ['0.3.0', 'This route accepts ttl, lease in the query string.', 'Unknown field. Valid fields: op, key, value.'],
])('a node of %s', (_version, rawRefusal, encodingRefusal) => {
  const respond = (request: Sent): Response => {
    if (request.path.includes('raw=')) {
      return invalid(rawRefusal);
    }
    return String(bodyOf(request)).includes('"encoding"')
      ? invalid(`then[0].encoding: ${encodingRefusal}`)
      : Response.json({ succeeded: true, revision: 7 });
  };

  it.each<[string, (client: RaftdbClient) => Promise<unknown>]>([
    ['put', (client) => client.put('a', bytes)],
    ['put by a transaction', (client) => client.put('a//b', bytes)],
    ['putRaw', (client) => client.putRaw('a', bytes)],
    ['putMany', (client) => client.putMany({ a: bytes })],
    ['txn', (client) => client.txn({ then: [{ op: 'put', key: 'a', value: bytes }] })],
  ])('refuses the bytes of %s with UPGRADE_PENDING', async (_name, write) => {
    await expect(write(scriptedClient(respond).client)).rejects.toMatchObject({
      code: 'UPGRADE_PENDING',
      mayHaveHappened: false,
      message: expect.stringContaining('Upgrade all nodes'),
    });
  });

  it('stores a file in UTF-8 as a string', async () => {
    const { client, sent } = scriptedClient(respond);
    expect(await client.putRaw('a', Buffer.from('\ufeffé\n'), { ttl: '1h' })).toMatchObject({ revision: 7 });
    expect(sent.at(-1)).toMatchObject({ path: '/key/a?ttl=1h', body: '"\ufeffé\\n"' });
  });

  it('leaves the outcome unknown if another node may have stored the bytes', async () => {
    const { client } = scriptedClient((request, number) =>
      number === 1 ? problem(504, 'OUTCOME_UNKNOWN') : respond(request),
    );
    expect(await outcomeAfter(1000, client.putRaw('a', Buffer.from('text')))).toMatchObject({ mayHaveHappened: true });
  });
});

it('does not blame the version for another invalid parameter', async () => {
  const { client, sent } = scriptedClient(() => invalid('Specify ttl with a unit.'));
  await expect(client.put('a', bytes, { ttl: '1' })).rejects.toMatchObject({ code: 'INVALID_PARAMETER' });
  await expect(client.putRaw('a', bytes, { ttl: '1' })).rejects.toMatchObject({ code: 'INVALID_PARAMETER' });
  expect(sent).toHaveLength(2);
});

it('does not send refused bytes to a path that a proxy could change', async () => {
  const { client, sent } = scriptedClient(() => problem(503, 'UPGRADE_PENDING'));
  await expect(client.put('a//b', bytes)).rejects.toMatchObject({ code: 'UPGRADE_PENDING' });
  expect(sent.map(({ path }) => path)).toEqual(['/txn']);
});

describe.each<[string, string, () => Response]>([
  ['a node of 0.4.0', 'k', () => invalid('This route accepts raw, ttl, lease in the query string.')],
  [
    'a transaction of 0.4.0',
    'a//b',
    () => invalid('then[0].keepTtl: Unknown field. Valid fields: op, key, value, ttl.'),
  ],
  ['feature level 6', 'k', () => problem(503, 'UPGRADE_PENDING')],
])('an update at %s', (_name, key, refusal) => {
  function clientFor(lifetime: object) {
    const writes: string[] = [];
    const { client } = scriptedClient(({ method, path, body = '' }) => {
      if (method === 'GET') {
        return Response.json({ key, value: 1, modRevision: 1, ...lifetime });
      }
      writes.push(/keepTtl|\d+ms|lease/.exec(path + body)?.[0] ?? 'permanent');
      return writes.at(-1) === 'keepTtl' ? refusal() : Response.json({ succeeded: true, revision: 2 });
    });
    return { update: () => client.update(key, () => 2), writes };
  }

  it.each([
    [{ remainingMs: 5000 }, '5000ms'],
    [{ lease: 'ab' }, 'lease'],
  ])('sends %j again, and tries keepTtl once a minute', async (lifetime, again) => {
    const { update, writes } = clientFor(lifetime);
    await update();
    await outcomeAfter(61_000, update());
    await update();
    expect(writes).toEqual(['keepTtl', again, again, 'keepTtl', again]);
  });

  it('neither prolongs a key in its last second nor makes it permanent', async () => {
    const { update, writes } = clientFor({ remainingMs: 999 });
    expect(await outcomeAfter(100, update())).toMatchObject({ code: 'UPGRADE_PENDING', mayHaveHappened: false });
    expect(writes).toEqual(['keepTtl']);
  });
});

it('does not send keepTtl: false', async () => {
  const { client, sent } = scriptedClient(() => Response.json({}));
  await client.put('k', 1, { keepTtl: false });
  await client.txn({ then: [{ op: 'put', key: 'k', value: 1, keepTtl: false }] });
  expect(JSON.stringify(sent)).not.toContain('keepTtl');
});

describe('a node of 0.7.0', () => {
  const unknownOp = 'Send one of "get", "put", "delete".';
  const respond = (request: Sent): Response => {
    if (request.path.startsWith('/batch')) {
      const { operations } = JSON.parse(String(bodyOf(request))) as { operations: object[] };
      const detail = `operations[0].op: ${unknownOp}`;
      return Response.json({ results: operations.map(() => ({ status: 400, code: 'INVALID_PARAMETER', detail })) });
    }
    return request.path.startsWith('/txn') ? invalid(`then[0].op: ${unknownOp}`) : problem(404, 'NOT_FOUND');
  };
  const burst = (client: RaftdbClient) =>
    Promise.all(['a', 'b', 'c'].map((key) => client.increment(key).catch((error: unknown) => error)));

  it('refuses increments with UPGRADE_PENDING, alone, in a batch and in a transaction', async () => {
    const { client, sent } = scriptedClient(respond, { batching: true });
    const pending = { code: 'UPGRADE_PENDING', mayHaveHappened: false };
    expect(await outcomeAfter(1000, burst(client))).toMatchObject([pending, pending, pending]);
    expect(sent.some((request) => String(bodyOf(request)).includes('"increment"'))).toBe(true);
    await expect(client.increment('a//b')).rejects.toMatchObject(pending);
    await expect(client.txn({ then: [{ op: 'add' } as never] })).rejects.toMatchObject({ code: 'INVALID_PARAMETER' });
  });

  it('refuses an erase with UPGRADE_PENDING', async () => {
    await expect(scriptedClient(respond).client.erase('a')).rejects.toMatchObject({
      code: 'UPGRADE_PENDING',
      mayHaveHappened: false,
    });
  });

  it('leaves the outcome of a batch unknown if a newer node may still apply it', async () => {
    let attempts = 0;
    const isFirstBatch = (request: Sent) => String(bodyOf(request)).includes('"increment"') && (attempts += 1) === 1;
    const { client } = scriptedClient(
      (request) => (isFirstBatch(request) ? problem(504, 'OUTCOME_UNKNOWN') : respond(request)),
      { batching: true },
    );
    expect(await outcomeAfter(1000, burst(client))).toMatchObject([
      {},
      { mayHaveHappened: true },
      { mayHaveHappened: true },
    ]);
  });
});
