import { makeDocument } from '../../../src/http/openapi/openapi.js';
import type { HttpHarness } from './http-harness.js';

/** Method and path of every operation in the OpenAPI document. */
export function operations(http: Pick<HttpHarness, 'app'>): (readonly [string, string])[] {
  return Object.entries(makeDocument(http.app).paths).flatMap(([path, item]) =>
    ['get', 'head', 'put', 'post', 'delete', 'patch']
      .filter((method) => method in item)
      .map((method) => [method.toUpperCase(), path] as const),
  );
}

/** The status of a response to {@link requestOf}. That of a batch is the status of its operation. */
export function statusOf(path: string, status: number, body: unknown): number {
  return path === '/batch' && status === 200
    ? ((body as { results: { status: number }[] }).results[0]?.status ?? 0)
    : status;
}

/** A request that is complete, so that only the rights can refuse it. */
export function requestOf(method: string, path: string): { url: string; body?: unknown } {
  const url = path
    .replace('/key/{path}', '/key/other')
    .replace('/lock/{path}', '/lock/other')
    .replace('{id}', path.startsWith('/lease') ? '1f' : 'some');
  const bodies: Readonly<Record<string, unknown>> = {
    'POST /key': { other: 1 },
    'PUT /key/{path}': 1,
    'POST /txn': { then: [{ op: 'get', key: 'other' }] },
    'POST /batch': { operations: [{ op: 'get', key: 'other' }] },
    'POST /lease': { ttl: '30s' },
    'POST /lock/{path}': { ttl: '30s' },
    'PUT /cluster/size': { members: 3, drainOnly: true },
    'PUT /schema': true,
    'PUT /limit': { maxKeys: 10 },
    'PUT /rights': { required: true },
    'POST /token': { name: 'n', rules: [{ access: 'admin' }] },
    'PUT /token/{id}': { name: 'a', rules: [{ access: 'admin' }], ends: null, digest: 'a'.repeat(64) },
    'PATCH /token/{id}': { rules: [{ access: 'admin' }] },
    'POST /join': { id: 'n9', httpAddr: 'nine.test:1', raftAddr: 'nine.test:2' },
  };
  const query: Readonly<Record<string, string>> = {
    'DELETE /key': '?prefix=other',
    'DELETE /lock/{path}': '?fence=1',
    'PUT /schema': '?key=typed',
    'DELETE /schema': '?key=typed',
    'PUT /limit': '?prefix=limited/',
    'DELETE /limit': '?prefix=limited/',
    'GET /discovery/prometheus': '?service=other',
    'GET /watch': '?prefix=other&wait=1ms',
  };
  const name = `${method} ${path}`;
  return { url: `${url}${query[name] ?? ''}`, ...(name in bodies ? { body: bodies[name] } : {}) };
}
