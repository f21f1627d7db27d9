import type { Lease, Lock } from '../../../../src/shared/protocol/answers.js';
import type { CreatedToken } from '../../../../src/shared/protocol/tokens.js';
import { SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import { requestOf } from '../../../support/http/api-operations.js';
import { bearer } from '../../../support/http/token-node.js';
import type { TokenNode } from '../../../support/http/token-node.js';

/** A request to one operation. */
export interface Example {
  readonly url: string;
  /** A buffer is sent as it is, and anything else as JSON. */
  readonly body?: unknown;
  readonly headers?: readonly string[];
  /** Default: a success. */
  readonly status?: number;
}

/** Creates at the node what the request needs, so that it can be sent any number of times. */
export type Preparation = (node: TokenNode) => Example | Promise<Example>;

/** The limits of the node: low, but above those of a small body. */
export const limits = { valueBytesMax: 3 * SMALL_BODY_BYTES, bodyBytesMax: 6 * SMALL_BODY_BYTES } as const;

const rules = [{ access: 'read', prefix: 'a/' }];
const large = 'é'.repeat(SMALL_BODY_BYTES);

/** For the operations that need more than the request of `requestOf`, or whose bodies take several paths. */
const examples: Readonly<Record<string, readonly Preparation[]>> = {
  'POST /key': [
    () => ({ url: '/key', body: { a: 'é€😀', b: 2 } }),
    () => ({ url: '/key', body: { a: large } }),
    () => ({ url: '/key', body: Buffer.alloc(limits.bodyBytesMax + 1, ' '), status: 413 }),
  ],
  'PUT /key/{path}': [
    () => ({ url: '/key/a', body: 'é€😀', headers: ['Content-Type: application/json', 'Idempotency-Key: once'] }),
    () => ({ url: '/key/a', body: Buffer.from('\ufeff12') }),
    () => ({ url: '/key/a', body: Buffer.from('{'), status: 400 }),
    () => ({ url: '/key/a', status: 400 }),
    ...[0, SMALL_BODY_BYTES, SMALL_BODY_BYTES + 1, limits.valueBytesMax].map((bytes) => () => rawPut(bytes)),
    ...[1, 2000].map((excess) => () => ({ ...rawPut(limits.valueBytesMax + excess), status: 413 })),
  ],
  'HEAD /key/{path}': [withKey],
  'GET /key/{path}': [withKey, async (node) => ({ ...(await withKey(node)), body: large })],
  'DELETE /key/{path}': [withKey],
  'POST /increment/{path}': [() => ({ url: '/increment/n' }), () => ({ url: '/increment/n', body: 5, status: 400 })],
  'POST /txn': [() => ({ url: '/txn', body: { then: [{ op: 'put', key: 'a', value: 'é' }] } })],
  'POST /batch': [() => ({ url: '/batch', body: { operations: [{ op: 'put', key: 'a', value: 'é' }] } })],
  'POST /erase/{path}': [() => ({ url: '/erase/a' })],
  'POST /lease/{id}/keepalive': [async (node) => ({ url: `${(await withLease(node)).url}/keepalive` })],
  'GET /lease/{id}': [withLease],
  'DELETE /lease/{id}': [withLease],
  'POST /lock/{path}': [() => ({ url: '/lock/free?wait=1m', body: { ttl: '1h' } })],
  'GET /lock/{path}': [async (node) => ({ url: (await withLock(node)).url.replace(/\?.*/, '') })],
  'DELETE /lock/{path}': [withLock],
  'GET /watch': [
    () => ({ url: '/watch?prefix=a&initial=true&wait=1m' }),
    () => ({ url: '/watch?prefix=a', headers: ['Accept: application/x-ndjson'] }),
  ],
  'POST /restore': [
    // With the default bump, the outcome would depend on the clock.
    async (node) => ({
      url: '/restore?bump-revision=1000',
      body: (await node.send('GET', '/backup', bearer(node.root))).rawPayload,
    }),
    () => ({ url: '/restore', body: Buffer.from('no backup'), status: 400 }),
    () => ({ url: '/restore', status: 400 }),
  ],
  'POST /join': [() => ({ url: '/join', body: memberOf('n2') })],
  'DELETE /cluster/members/{id}': [
    async (node) => {
      await create(node, 'POST /join', memberOf('n3'));
      return { url: '/cluster/members/n3' };
    },
  ],
  'POST /cluster/leader': [
    () => ({ url: '/cluster/leader', body: { id: 'node01' } }),
    // No other voter could take over.
    () => ({ url: '/cluster/leader', status: 409 }),
  ],
  'PATCH /token/{id}': [async (node) => ({ ...(await withToken(node)), body: { rules } })],
  'PUT /token/{id}': [() => ({ ...requestOf('PUT', '/token/{id}'), url: '/token/restoredtokn' })],
  'DELETE /token/{id}': [withToken],
};

/** The requests to an operation of the OpenAPI document. The first must succeed. */
export function examplesOf(method: string, path: string): readonly Preparation[] {
  return examples[`${method} ${path}`] ?? [(): Example => requestOf(method, path)];
}

function rawPut(bytes: number): Example {
  return { url: '/key/a?raw=true', body: Buffer.alloc(bytes, '\xff\r\n0', 'latin1') };
}

function memberOf(id: string): object {
  return { id, httpAddr: `127.0.0.${id.slice(1)}:1`, raftAddr: `127.0.0.${id.slice(1)}:2` };
}

async function withKey(node: TokenNode): Promise<Example> {
  await create(node, 'PUT /key/present', 1);
  return { url: '/key/present' };
}

async function withLease(node: TokenNode): Promise<Example> {
  return { url: `/lease/${(await create<Lease>(node, 'POST /lease', { ttl: '1h' })).lease}` };
}

async function withLock(node: TokenNode): Promise<Example> {
  const url = `/lock/at-${node.http.store.revision()}`;
  return { url: `${url}?fence=${(await create<Lock>(node, `POST ${url}`, { ttl: '1h' })).fence}` };
}

async function withToken(node: TokenNode): Promise<Example> {
  return { url: `/token/${(await create<CreatedToken>(node, 'POST /token', { name: 'app', rules })).id}` };
}

async function create<Created>(node: TokenNode, line: string, body: unknown): Promise<Created> {
  const [method = '', url = ''] = line.split(' ');
  return (await node.send(method, url, bearer(node.root), body)).json<Created>();
}
