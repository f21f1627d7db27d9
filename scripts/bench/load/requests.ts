/** One request of a workload, as a generator sends it. */
export interface BenchRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** With its query. */
  readonly path: string;
  readonly body: string | null;
  readonly token?: string;
}

/** Requests for one server. */
export interface Load {
  /** Without a slash at its end. */
  readonly url: string;
  /** Sent in order, again and again. */
  readonly requests: readonly BenchRequest[];
  /** Connections with one request at a time. */
  readonly clients: number;
  readonly seconds: number;
}

/** The HTTP requests of a store. */
export interface Dialect {
  put(key: string, value: string): BenchRequest;
  /** A consistent read. */
  get(key: string): BenchRequest;
  /** All keys in one atomic step; null if the store has no such request. */
  putMany(entries: readonly (readonly [key: string, value: string])[]): BenchRequest | null;
}

export const raftdbDialect: Dialect = {
  put: (key, value) => ({ method: 'PUT', path: `/key/${key}`, body: JSON.stringify(value) }),
  get: (key) => ({ method: 'GET', path: `/key/${key}?level=consistent`, body: null }),
  putMany: (entries) => ({ method: 'POST', path: '/key', body: JSON.stringify(Object.fromEntries(entries)) }),
};

/** The JSON gateway of etcd 3.4 and later. */
export const etcdDialect: Dialect = {
  put: (key, value) => etcdRequest('/v3/kv/put', etcdPut(key, value)),
  get: (key) => etcdRequest('/v3/kv/range', { key: base64(key) }),
  putMany: (entries) =>
    etcdRequest('/v3/kv/txn', { success: entries.map(([key, value]) => ({ requestPut: etcdPut(key, value) })) }),
};

/** A server that keeps bodies by path and knows no levels of reads. */
export const bareDialect: Dialect = {
  put: (key, value) => ({ method: 'PUT', path: `/key/${key}`, body: JSON.stringify(value) }),
  get: (key) => ({ method: 'GET', path: `/key/${key}`, body: null }),
  putMany: () => null,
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

function etcdRequest(path: string, body: object): BenchRequest {
  return { method: 'POST', path, body: JSON.stringify(body) };
}

export function etcdPut(key: string, value: string): { key: string; value: string } {
  return { key: base64(key), value: base64(value) };
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
