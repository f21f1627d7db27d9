import { LIST_LIMIT_MAX } from '../../../src/http/routes/shared/read-options.js';
import { idempotencyKeyLengthMax, keysPerLeaseMax, rulesPerTokenMax } from '../../../src/state-machine/index.js';
import type { KeyValueStore } from '../../../src/state-machine/index.js';
import { WATCHED_PARTS_MAX } from '../../../src/http/routes/watch/watch-options.js';
import { pickWeighted } from '../../support/draw.js';
import { alteredBackup, backupFile } from './backups.js';
import { withValue } from './inputs.js';
import type { Inputs } from './inputs.js';
import { mutate } from './mutate.js';
import { batchBody } from './batch-bodies.js';
import { transactionBody } from './transaction-bodies.js';

export interface FuzzRequest {
  /** Method and path as the OpenAPI document has them. */
  readonly operation: string;
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly payload: Buffer;
}

type Query = Readonly<Record<string, string | number | boolean | readonly string[]>>;

interface Parts {
  /** Replaces the parameter in the path. */
  readonly name?: string;
  readonly query?: Query;
  readonly headers?: FuzzRequest['headers'];
  readonly body?: string | Buffer;
}

type Draw = (inputs: Inputs, store: KeyValueStore) => Parts | Promise<Parts>;

const oddParameters = [
  '',
  '%',
  '%00',
  '%ff',
  '%ed%a0%80',
  '-1',
  '1e3',
  'a.b',
  '__proto__',
  'x'.repeat(65),
  '9'.repeat(5000),
];
const oddHeaders = ['', '*', '\u00ff', '1.0005s', ' '.repeat(8000), '"1",'.repeat(2000), '; charset='.repeat(800)];
const headerNames = [
  'accept',
  'content-type',
  'cookie',
  'origin',
  'if-match',
  'if-none-match',
  'idempotency-key',
  'idempotency-retention',
  'raftdb-expiry',
  'last-event-id',
  'x-request-id',
];

const withoutInput = [
  ...['cluster', 'cluster/founding', 'cluster/recovery', 'cluster/warnings'],
  ...['backup', 'status', 'livez', 'readyz', 'probe', 'metrics'],
  ...['token', 'token/self', 'rights', 'rights/visitors', 'schema', 'schema/concealed', 'limit'],
]
  .map((path) => `GET /${path}`)
  .concat('POST /session', 'DELETE /session', 'POST /cluster/level');

/** Each operation of the API, with its weight. */
const operations: readonly (readonly [weight: number, operation: string, draw: Draw])[] = [
  [30, 'PUT /key/{path}', putKey],
  [15, 'POST /key', (inputs) => ({ query: writeQuery(inputs), body: manyKeys(inputs) })],
  [
    12,
    'POST /increment/{path}',
    (inputs) => ({ name: inputs.key(), query: { timeout: 1, ...inputs.increment(), ...fence(inputs) } }),
  ],
  [2, 'POST /erase/{path}', (inputs) => ({ name: inputs.key() })],
  [8, 'DELETE /key/{path}', (inputs) => ({ ...oneKey(inputs), query: fence(inputs) })],
  [4, 'DELETE /key', (inputs) => ({ query: { prefix: inputs.prefix(), ...fence(inputs) } })],
  [15, 'GET /key/{path}', readKey],
  [4, 'HEAD /key/{path}', readKey],
  [12, 'GET /key', listKeys],
  [40, 'POST /txn', (inputs) => ({ query: { timeout: 1, ...fence(inputs) }, body: transactionBody(inputs) })],
  [
    20,
    'POST /batch',
    (inputs) => ({ query: { ...readQuery(inputs), ...inputs.maybe(0.1, { skip: 0 }) }, body: batchBody(inputs) }),
  ],
  [8, 'POST /lease', (inputs) => ({ body: JSON.stringify({ ttl: inputs.ttl() }) })],
  [2, 'GET /lease', (inputs) => ({ query: inputs.maybe(0.5, { after: inputs.lease() }) })],
  [5, 'GET /lease/{id}', (inputs) => ({ name: inputs.lease() })],
  [4, 'POST /lease/{id}/keepalive', (inputs) => ({ name: inputs.lease() })],
  [4, 'DELETE /lease/{id}', (inputs) => ({ name: inputs.lease() })],
  [20, 'POST /lock/{path}', acquireLock],
  [3, 'GET /lock', listLocks],
  [4, 'GET /lock/{path}', (inputs) => ({ name: inputs.lock(), query: inputs.maybe(0.5, { waiters: true }) })],
  [6, 'DELETE /lock/{path}', releaseLock],
  [10, 'GET /watch', watch],
  [2, 'GET /discovery/prometheus', (inputs) => ({ query: { service: inputs.prefix() } })],
  [3, 'PUT /schema', putSchema],
  [3, 'DELETE /schema', (inputs) => ({ query: { ...schemaScope(inputs), ...inputs.maybe(0.2, { 'dry-run': true }) } })],
  [3, 'GET /usage', usage],
  [5, 'PUT /limit', putLimit],
  [3, 'DELETE /limit', (inputs) => ({ query: { prefix: inputs.prefix() } })],
  [3, 'POST /restore', restore],
  [8, 'POST /token', createToken],
  [
    4,
    'PUT /token/{id}',
    (inputs) => ({
      // A restore usually brings an ID that the cluster lacks.
      name: inputs.oneOf([tokenId(inputs), 'restored-one', 'restored-two']),
      body: JSON.stringify({ name: 'restored', rules: rules(inputs), ends: null, digest: 'a'.repeat(64) }),
    }),
  ],
  [4, 'PATCH /token/{id}', (inputs) => ({ name: tokenId(inputs), body: JSON.stringify({ rules: rules(inputs) }) })],
  [3, 'DELETE /token/{id}', (inputs) => ({ name: tokenId(inputs) })],
  [2, 'PUT /rights', ({ random }) => ({ body: JSON.stringify({ required: random.chance(0.5) }) })],
  // Without `raftAddr` no member is added, so the node never connects to a generated address.
  [1, 'POST /join', (inputs) => ({ body: JSON.stringify({ id: inputs.key(), httpAddr: inputs.value(512) }) })],
  [1, 'POST /cluster/leader', (inputs) => ({ body: `{"id":${inputs.value(16 * 1024)}}` })],
  [1, 'PUT /cluster/size', (inputs) => ({ body: `{"drainOnly":true,"members":${inputs.value(512)}}` })],
  [1, 'DELETE /cluster/members/{id}', (inputs) => ({ name: inputs.key() })],
  ...withoutInput.map((operation) => [1, operation, (): Parts => ({})] as const),
];

export const generatedOperations: readonly string[] = operations.map(([, operation]) => operation);

/** The next request, without credentials. Some have a damaged path, parameter, header or body. */
export async function drawRequest(inputs: Inputs, store: KeyValueStore): Promise<FuzzRequest> {
  const { random } = inputs;
  const [, operation, draw] = pickWeighted(
    random,
    operations.map((row) => [row[0], row] as const),
  );
  const { name = '', query = {}, headers, body = '' } = await draw(inputs, store);
  const [method, path] = operation.split(' ') as [FuzzRequest['method'], string];
  const parameters = Object.entries({ ...query, ...inputs.maybe(0.05, { pretty: true }) }).flatMap(
    ([field, values]) => {
      const odd = random.chance(0.3) ? inputs.rarely(oddParameters) : undefined;
      return [values].flat().map((value) => `${field}=${odd ?? encodeURIComponent(value)}`);
    },
  );
  const idempotencyKey = String(inputs.size(1000)).padEnd(inputs.size(idempotencyKeyLengthMax), '~');
  const expiresMs = store.peek().timeMs + inputs.oneOf([0, 16_000, 16_000, 600_000, 700_000]);
  return {
    operation,
    method,
    url: `${path.replace(/\{\w+\}/, inputs.rarely(oddParameters) ?? encodeURIComponent(name))}?${parameters.join('&')}`,
    headers: {
      ...headers,
      ...inputs.maybe(0.3, { 'idempotency-key': idempotencyKey }),
      ...inputs.maybe(0.2, { 'raftdb-expiry': inputs.rarely(['0', '1@other']) ?? `${expiresMs}@cluster-1` }),
      ...(random.chance(0.05) ? { [inputs.oneOf(headerNames)]: inputs.oneOf(oddHeaders) } : {}),
    },
    payload: body !== '' && random.chance(0.1) ? mutate(random, Buffer.from(body)) : Buffer.from(body),
  };
}

function putKey(inputs: Inputs): Parts {
  const { name, headers } = oneKey(inputs);
  if (inputs.random.chance(0.6)) {
    return { name, headers, query: writeQuery(inputs), body: inputs.value() };
  }
  const type = inputs.maybe(0.3, { 'content-type': 'application/octet-stream' });
  return { name, headers: { ...headers, ...type }, query: { ...writeQuery(inputs), raw: true }, body: inputs.file() };
}

function oneKey(inputs: Inputs): Parts {
  const tags = inputs.oneOf([
    '*',
    `"${inputs.revision()}"`,
    `${'W/"1", '.repeat(inputs.size(2000))}"${inputs.revision()}"`,
  ]);
  return {
    name: inputs.key(),
    headers: { ...inputs.maybe(0.1, { 'if-match': tags }), ...inputs.maybe(0.1, { 'if-none-match': tags }) },
  };
}

function writeQuery(inputs: Inputs): Query {
  return { ...inputs.lifetime(), ...fence(inputs) };
}

function fence(inputs: Inputs): Query {
  return inputs.maybe(0.1, inputs.recent(inputs.fences));
}

/** A few keys with any values, or as many as a lease or the body can hold. */
function manyKeys(inputs: Inputs): string {
  if (inputs.random.chance(0.8)) {
    const keys = new Set(Array.from({ length: inputs.size(4) }, () => inputs.key()));
    return `{${[...keys].map((key) => `${JSON.stringify(key)}:${inputs.value()}`).join()}}`;
  }
  const fitting = Math.floor((inputs.limits.bodyBytesMax - 1) / '"k0000":1,'.length);
  const length = inputs.size(Math.min(fitting, inputs.oneOf([keysPerLeaseMax, keysPerLeaseMax, Infinity])));
  return `{${Array.from({ length }, (_, index) => `"k${(length - index).toString(36).padStart(4, '0')}":1`).join()}}`;
}

/** The timeout ends the wait for a future revision. */
function readQuery(inputs: Inputs): Query {
  const level = inputs.oneOf(['stale', 'default', 'consistent']);
  return { timeout: 1, level, ...inputs.maybe(0.1, { 'min-revision': inputs.revision() }) };
}

function readKey(inputs: Inputs): Parts {
  const form = inputs.random.chance(0.4)
    ? { history: true, limit: inputs.size(LIST_LIMIT_MAX), ...inputs.maybe(0.5, { before: inputs.revision() }) }
    : { [inputs.oneOf(['meta', 'raw', 'pretty'])]: true, ...inputs.maybe(0.5, { revision: inputs.revision() }) };
  return { ...oneKey(inputs), query: { ...readQuery(inputs), ...form } };
}

function listKeys(inputs: Inputs): Parts {
  const page: Query = inputs.random.chance(0.2)
    ? { countOnly: true }
    : {
        limit: inputs.size(LIST_LIMIT_MAX),
        keysOnly: inputs.random.chance(0.3),
        ...inputs.maybe(0.3, { after: inputs.key() }),
        ...inputs.maybe(0.3, { delimiter: inputs.oneOf(['/', '//', 'é']) }),
      };
  const past = inputs.maybe(0.5, { revision: inputs.revision() });
  return { query: { ...readQuery(inputs), prefix: inputs.prefix(), ...page, ...past } };
}

function listLocks(inputs: Inputs): Parts {
  const page = { limit: inputs.size(LIST_LIMIT_MAX), ...inputs.maybe(0.3, { after: inputs.lock() }) };
  return { query: { ...inputs.maybe(0.5, { prefix: inputs.prefix() }), ...page } };
}

function acquireLock(inputs: Inputs): Parts {
  const body = withValue(inputs.oneOf([{ ttl: inputs.ttl() }, { lease: inputs.lease() }]), inputs.value(4096));
  return { name: inputs.lock(), query: inputs.maybe(0.5, { wait: '1ms' }), body };
}

function releaseLock(inputs: Inputs): Parts {
  const held = inputs.recent(inputs.fences);
  return { name: held.lock, query: { fence: held.fence } };
}

function watch(inputs: Inputs): Parts {
  const form = { [inputs.oneOf(['initial', 'previous', 'keysOnly'])]: true };
  const key = Array.from({ length: inputs.size(WATCHED_PARTS_MAX - 1) }, (_, index) => `k/${index}`);
  const keys = { prefix: inputs.prefix(), ...inputs.maybe(0.3, { key }), ...form };
  const start = { ...inputs.maybe(0.5, { since: inputs.revision() }), ...inputs.maybe(0.7, { wait: '1ms' }) };
  return {
    query: { ...readQuery(inputs), ...(inputs.random.chance(0.2) ? { lock: inputs.lock() } : keys), ...start },
    headers: { accept: inputs.oneOf(['*/*', 'text/event-stream', 'application/x-ndjson']) },
  };
}

function putSchema(inputs: Inputs): Parts {
  const body = inputs.oneOf([
    '{"not":{"type":"number"}}',
    '{"items":{"$ref":"#"},"additionalProperties":{"$ref":"#"},"pattern":"^(.+)+$","uniqueItems":true}',
    `{"not":{"const":${inputs.value(512)}}}`,
    inputs.value(512),
  ]);
  const dryRun = inputs.maybe(0.3, { 'dry-run': true, after: inputs.key() });
  return { query: { ...schemaScope(inputs), ...inputs.maybe(0.2, { nested: true }), ...dryRun }, body };
}

function schemaScope(inputs: Inputs): Query {
  const scope: Query = inputs.random.chance(0.5) ? { key: inputs.key() } : { prefix: inputs.prefix() };
  return { ...scope, ...inputs.maybe(0.2, { ifDigest: inputs.oneOf([0, 1]) }) };
}

function usage(inputs: Inputs): Parts {
  const delimiter = inputs.maybe(0.3, { delimiter: inputs.oneOf(['', '//', '\u{10ffff}']) });
  return { query: { ...readQuery(inputs), prefix: inputs.prefix(), limit: inputs.size(LIST_LIMIT_MAX), ...delimiter } };
}

/** Most limits leave room, so that their totals keep changing. */
function putLimit(inputs: Inputs): Parts {
  const bound = (small: number): number | null =>
    inputs.oneOf([null, inputs.size(small), 2 ** 40, inputs.size(2 ** 53 - 1)]);
  return { query: { prefix: inputs.prefix() }, body: JSON.stringify({ maxBytes: bound(100_000), maxKeys: bound(3) }) };
}

async function restore({ random }: Inputs, store: KeyValueStore): Promise<Parts> {
  return { body: await backupFile(random.chance(0.3) ? store.backup() : alteredBackup(random, store.backup())) };
}

function createToken(inputs: Inputs): Parts {
  // Tokens expire by the wall clock, which a seed cannot replay.
  const ttl = inputs.ttl().replace(/^(999ms|1s|1.0005s)$/, '1d');
  const name = inputs.oneOf(['app', '"'.repeat(inputs.size(128))]);
  return { body: JSON.stringify({ name, rules: rules(inputs), ...inputs.maybe(0.5, { ttl }) }) };
}

function tokenId(inputs: Inputs): string {
  const token = inputs.recent(inputs.tokens);
  return inputs.rarely(['root', token]) ?? token.slice(0, token.indexOf('.'));
}

function rules(inputs: Inputs): readonly object[] {
  const choices = [
    inputs.oneOf([{ access: 'admin' }, { access: 'read', key: inputs.key() }]),
    { access: 'write', prefix: inputs.prefix() },
  ];
  return Array.from({ length: inputs.size(rulesPerTokenMax) }, () => inputs.oneOf(choices));
}
