/** Settings of the first release, in each spelling that it accepted. */
export const flags: readonly string[] = `
  -http-bind=127.0.0.1 --raft-bind 127.0.0.1 --bootstrap-expect 0 -heartbeat-interval-ms 100
  --election-timeout-ms=1000 --tick-ms 10 --proposals-pending-max 384 --proposals-pending-bytes-max 16777216
  --reads-pending-max 65536 --append-bytes-max 1048576 --inflight-batches-max 16 --promote-lag-entries-max 1000
  --ready-lag-entries-max 10000 --remove-dead-after-ms 0 --remove-dead-voters-min 3 --checksum-interval-ms 10000
  --request-timeout-ms 5000 --routing forward --value-bytes-max 1048576 --body-bytes-max 2097152
  --http-connections-max 4096 --http-header-timeout-ms 10000 --http-request-timeout-ms 30000 --storage sqlite
  --postgres-timeout-ms 10000 --postgres-weak-durability refuse --snapshot-entries 50000 --snapshot-bytes 67108864
  --log-keep-entries 5000
`
  .trim()
  .split(/\s+/);

export const variables: Readonly<Record<string, string>> = {
  RAFTDB_LOG_BYTES_MAX: '268435456',
  RAFTDB_STORAGE_RESERVE_BYTES: '67108864',
  RAFTDB_IDEMPOTENCY_RETENTION_MS: '600000',
  RAFTDB_FRAME_BYTES_MAX: '8388608',
  RAFTDB_OUTBOX_BYTES_MAX: '67108864',
  RAFTDB_DIAL_TIMEOUT_MS: '2000',
  RAFTDB_DIAL_BACKOFF_MAX_MS: '1000',
  RAFTDB_HELLO_TIMEOUT_MS: '5000',
  RAFTDB_FRAME_TIMEOUT_MS: '30000',
  RAFTDB_PEER_CONNECTIONS_MAX: '256',
  RAFTDB_SHUTDOWN_TIMEOUT_MS: '10000',
  RAFTDB_LOG_FORMAT: 'json',
  RAFTDB_LOG_LEVEL: 'info',
};

export const recordedHeaders: readonly string[] = [
  'etag',
  'location',
  'retry-after',
  'allow',
  'raftdb-consistency',
  'raftdb-revision',
  'raftdb-served-by',
  'x-request-id',
  'content-type',
];

type Request = readonly [method: string, path: string, body?: string, headers?: Readonly<Record<string, string>>];

const idempotent = { 'idempotency-key': 'k' };

/** Recordings identify a request by its position, so add new ones at the end. `/restore` is sent the response of `/backup`. */
export const requests: readonly Request[] = [
  ['GET', '/key/foo'],
  ['POST', '/key', '{"foo":"bar","a/b":[1,2.5,null]}'],
  ['POST', '/key', '{"foo": "bar"}', { 'content-type': 'application/x-www-form-urlencoded' }],
  ['GET', '/key/foo'],
  ['GET', '/key/a%2Fb'],
  ['GET', '/key/a/b'],
  ['HEAD', '/key/foo'],
  ...[
    'level=stale',
    'level=DEFAULT',
    'level=consistent',
    'level=other',
    'meta=true',
    'raw=true',
    'min-revision=1&level=stale',
    'timeout=2s',
    'timeout=500',
    'redirect=true',
  ].map((query): Request => ['GET', `/key/foo?${query}`]),
  ['PUT', '/key/n', '12345678901234567890'],
  ['GET', '/key/n'],
  ['PUT', '/key/n', '1', { 'if-none-match': '*' }],
  ['PUT', '/key/n', '1', { 'if-match': '"999999"' }],
  ['PUT', '/key/n', '1', { 'if-match': '*' }],
  ['PUT', '/key/bad', '{x'],
  ['POST', '/key', '{}'],
  ['POST', '/key', '{"a":1,"a":2}'],
  ['PUT', '/key/i', '1', idempotent],
  ['PUT', '/key/i', '1', idempotent],
  ['PUT', '/key/i', '2', idempotent],
  ...['prefix=', 'prefix=a/&limit=1', 'keysOnly=true', 'countOnly=true', 'limit=0', 'after=foo', 'unknown=1'].map(
    (query): Request => ['GET', `/key?${query}`],
  ),
  ['PATCH', '/key/foo'],
  ['GET', '/nowhere'],
  ['GET', '/backup'],
  ...['/cluster', '/status', '/livez', '/readyz', '/readyz?verbose=true', '/cluster/founding', '/cluster/recovery'].map(
    (path): Request => ['GET', path],
  ),
  ['DELETE', '/key/foo'],
  ['DELETE', '/key/foo'],
  ['DELETE', '/key?prefix=a/'],
  ['DELETE', '/key'],
  // With the default bump, later revisions would depend on the clock.
  ['POST', '/restore?bump-revision=1000'],
  ['GET', '/key/foo'],
  ['POST', '/cluster/leader', '{}'],
  ['DELETE', '/cluster/members/none'],
  ['POST', '/join', '{"id":"x"}'],
  ['GET', '/probe'],
  ...['0', '1@other-cluster', 'soon'].map((expiry): Request => ['PUT', '/key/late', '1', { 'raftdb-expiry': expiry }]),
  ['DELETE', '/cluster/members/none', undefined, { 'raftdb-expiry': '0' }],
  ['PUT', '/key/expiring?ttl=1h', '1'],
  ['GET', '/key?prefix=expiring&markExpiring=true'],
  ['DELETE', '/key/foo'],
  ['GET', '/key?prefix=foo&deleted=true'],
  ['GET', '/key?deleted=true&countOnly=true'],
  ['GET', '/backup?tokens=true'],
  ['GET', '/cluster/warnings'],
  ['POST', '/increment/count?by=5&ttl=1h', undefined, { 'idempotency-key': 'count' }],
  ['POST', '/increment/count?by=5&ttl=1h', undefined, { 'idempotency-key': 'count' }],
  ...['by=-1&min=0&max=9', 'max=4', 'by=1.5'].map((query): Request => ['POST', `/increment/count?${query}`]),
  ['POST', '/txn', '{"then":[{"op":"increment","key":"count"}]}'],
  ['POST', '/txn', '{"then":[{"op":"increment","key":"count","max":0}]}'],
  ['POST', '/batch', '{"operations":[{"op":"increment","key":"count"}]}'],
  ['POST', '/batch', '{"operations":[{"op":"increment","key":"count","max":0}]}'],
  ['GET', '/key/count'],
  ['PUT', '/key/count', '"text"'],
  ['POST', '/increment/count'],
  ['POST', '/erase/count'],
  ['POST', '/erase/?key=count'],
  ['GET', '/key/count?history=true'],
  ['GET', '/key/count?revision=1'],
];
