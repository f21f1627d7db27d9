import { afterEach, describe, expect, test } from '@jest/globals';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;

afterEach(() => node.http.close());

interface Body {
  readonly code?: string;
  readonly lease: string;
  readonly results: readonly [Body, Body];
}

async function send(method: string, path: string, body?: unknown, token = node.root): Promise<Body> {
  return (await node.send(method, path, bearer(token), body)).json<Body>();
}

const operation = (more = {}) => ({ op: 'put', key: 'k', value: 2, keepTtl: true, ...more });

describe.each<[string, (more: Record<string, string>, token?: string) => Promise<Body>]>([
  ['PUT /key', (more, token) => send('PUT', `/key/k?keepTtl=true&${new URLSearchParams(more).toString()}`, 2, token)],
  ['POST /txn', (more, token) => send('POST', '/txn', { then: [operation(more)] }, token)],
  [
    'POST /batch',
    async (more, token) => (await send('POST', '/batch', { operations: [operation(more)] }, token)).results[0],
  ],
])('%s with keepTtl', (_route, put) => {
  test("keeps another client's lease, but cannot attach a new key to it", async () => {
    node = await TokenNode.start();
    const writer = await node.createToken({ access: 'write', prefix: 'k' });
    const { lease } = await send('POST', '/lease', { ttl: '1h' });
    expect(await put({ lease }, writer)).toMatchObject({ code: 'FORBIDDEN' });
    await put({ lease });
    await put({ ttl: '1s' }, writer);
    expect(await send('GET', '/key/k?meta=true')).toMatchObject({ version: 2, lease });
  });
});
