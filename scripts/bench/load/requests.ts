/** One request of a workload, as a generator sends it. */
export interface BenchRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** With its query. */
  readonly path: string;
  readonly body: string | null;
  readonly token?: string;
}

export type ReadLevel = 'stale' | 'default' | 'consistent';

/** The HTTP requests of a store; null where it has no such request. */
export interface Dialect {
  put(key: string, value: string): BenchRequest;
  get(key: string, level: ReadLevel): BenchRequest | null;
  /** All keys in one atomic step. */
  putMany(entries: readonly (readonly [key: string, value: string])[]): BenchRequest | null;
  /** A transaction that writes the key if its version is above 0: always, once it is stored. */
  compareAndSet(key: string, value: string): BenchRequest | null;
  /** A stream of the changes of all keys with this prefix, from now on. */
  watch(prefix: string): BenchRequest | null;
}

export const raftdbDialect: Dialect = {
  put: (key, value) => ({ method: 'PUT', path: `/key/${key}`, body: JSON.stringify(value) }),
  get: (key, level) => ({ method: 'GET', path: `/key/${key}?level=${level}`, body: null }),
  putMany: (entries) => ({ method: 'POST', path: '/key', body: JSON.stringify(Object.fromEntries(entries)) }),
  compareAndSet: (key, value) => {
    const transaction = { if: [{ key, version: 0, is: '>' }], then: [{ op: 'put', key, value }] };
    return { method: 'POST', path: '/txn', body: JSON.stringify(transaction) };
  },
  watch: (prefix) => ({ method: 'GET', path: `/watch?prefix=${prefix}`, body: null }),
};

/** The JSON gateway of etcd 3.4 and later. A stale read is a serializable one, and there is no `default` level. */
export const etcdDialect: Dialect = {
  put: (key, value) => etcdRequest('/v3/kv/put', etcdPut(key, value)),
  get: (key, level) =>
    level === 'default'
      ? null
      : etcdRequest('/v3/kv/range', { key: base64(key), ...(level === 'stale' ? { serializable: true } : {}) }),
  putMany: (entries) =>
    etcdRequest('/v3/kv/txn', { success: entries.map(([key, value]) => ({ requestPut: etcdPut(key, value) })) }),
  compareAndSet: (key, value) =>
    etcdRequest('/v3/kv/txn', {
      compare: [{ key: base64(key), target: 'VERSION', result: 'GREATER', version: '0' }],
      success: [{ requestPut: etcdPut(key, value) }],
    }),
  watch: (prefix) =>
    etcdRequest('/v3/watch', { create_request: { key: base64(prefix), range_end: base64(`${prefix}\xff`) } }),
};

/** A server that keeps bodies by path and knows no levels of reads. */
export const bareDialect: Dialect = {
  put: (key, value) => ({ method: 'PUT', path: `/key/${key}`, body: JSON.stringify(value) }),
  get: (key) => ({ method: 'GET', path: `/key/${key}`, body: null }),
  putMany: () => null,
  compareAndSet: () => null,
  watch: () => null,
};

/** The bytes of a request, as text. @param host - With its port. */
export function rawRequest(host: string, { method, path, body, token }: BenchRequest): string {
  const head = [
    `${method} ${path} HTTP/1.1`,
    `Host: ${host}`,
    ...(token === undefined ? [] : [`Authorization: Bearer ${token}`]),
  ];
  const described =
    body === null ? head : [...head, 'Content-Type: application/json', `Content-Length: ${Buffer.byteLength(body)}`];
  return `${described.join('\r\n')}\r\n\r\n${body ?? ''}`;
}

export function etcdRequest(path: string, body: object): BenchRequest {
  return { method: 'POST', path, body: JSON.stringify(body) };
}

function etcdPut(key: string, value: string): { key: string; value: string } {
  return { key: base64(key), value: base64(value) };
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
