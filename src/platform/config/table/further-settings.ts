import { DAY_MS, GIB, HOUR_MS, KIB, MIB, MINUTE_MS, integer } from '../values/setting-row.js';
import type { SettingRow } from '../values/setting-row.js';

/** The settings that few people need, by group. `--help all` shows them after the common ones. */
export const furtherSettings = {
  'Raft and members': {
    heartbeatIntervalMs: {
      ...integer({ unit: 'ms', min: 10, max: MINUTE_MS, default: 100, withElectionTimeout: 'scales' }),
      help: 'Time between two heartbeats of the leader.',
    },
    tickMs: {
      ...integer({ unit: 'ms', min: 1, max: 1000, default: 10 }),
      help: 'Resolution of the Raft timers. Stale reads from an idle follower lag by up to two ticks.',
    },
    appendBytesMax: {
      ...integer({ unit: 'bytes', min: 4 * KIB, max: 64 * MIB, default: MIB }),
      help: 'Maximum size of the entries in one message to a follower. A single larger entry is still sent. Lower it on slow links. Use the same value on every member.',
    },
    inflightBatchesMax: {
      ...integer({ unit: 'batches', min: 1, max: 1024, default: 16 }),
      help: 'Maximum number of unacknowledged append messages per follower. Raise it on high-latency links.',
    },
    checksumIntervalMs: {
      ...integer({ unit: 'ms', min: 0, max: DAY_MS, default: 10_000 }),
      help: 'How often the leader compares the data of all members by checksum. A member that differs from the majority is stopped. 0: never. Use the same value on every member.',
    },
    promoteLagEntriesMax: {
      ...integer({ unit: 'entries', min: 0, max: 1_000_000, default: 1000 }),
      help: 'How many entries a learner may be behind the leader when it becomes a voter.',
    },
    readyLagEntriesMax: {
      ...integer({ unit: 'entries', min: 0, max: 100_000_000, default: 10_000 }),
      help: 'How many committed entries a node may still have to apply and report that it is ready. Raise it if nodes leave the load balancer during a peak of writes. Lower it for fresher stale reads.',
    },
    removeDeadVotersMin: {
      ...integer({ unit: 'nodes', min: 1, max: 9, default: 3 }),
      help: 'Smallest number of voters that --remove-dead-after-ms leaves in the cluster.',
    },
    membersFile: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'File that contains the desired number of members. It is read every second. The leader removes members whose ordinal is not below that number (raftdb-3 if the number is 3), one at a time, and does not admit them again. Only members that are named like the leader, with a hyphen and an ordinal, are affected. Nothing happens while the file is missing or contains no number. Use the same file on every node.',
    },
  },
  'Advanced TLS': {
    tlsMode: {
      kind: 'choice',
      choices: ['require', 'accept'],
      default: 'require',
      help: 'Whether clients must use TLS. accept: the port also accepts plain HTTP, while a cluster migrates to TLS. It has an effect only with a certificate.',
    },
    peerTlsMode: {
      kind: 'choice',
      choices: ['require', 'accept'],
      default: 'require',
      help: 'Whether the other members must use TLS. accept: also allow unencrypted connections in both directions. Anyone in a private network who can reach the port can then act as a member, without a token. Use it while a cluster migrates to TLS, or to run with tokens but without TLS where the network protects the port.',
    },
    tlsCert: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'Server certificate of the HTTP port in PEM format, followed by any intermediate certificates. Overrides the one in --tls-dir.',
    },
    tlsKey: { kind: 'text', form: 'file', default: null, help: 'Private key of --tls-cert.' },
    tlsClientCa: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'CA bundle for client certificates. Clients must present a certificate signed by it, except for /livez and /readyz.',
    },
    peerTlsCert: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'Certificate that this node presents to other members, as both server and client. Overrides the one in --tls-dir.',
    },
    peerTlsKey: { kind: 'text', form: 'file', default: null, help: 'Private key of --peer-tls-cert.' },
    peerTlsCa: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'CA bundle for peer certificates. Anyone with a certificate signed by it can act as a member.',
    },
    peerTlsNames: {
      kind: 'list',
      form: 'names',
      default: [],
      help: 'Names allowed in peer certificates, if the CA also signs other certificates. In *.example.com, * matches one label.',
    },
  },
  'Advanced authentication': {
    tokenMode: {
      kind: 'choice',
      choices: ['refuse', 'accept', 'require'],
      default: 'refuse',
      help: 'What to do if --root-token-file would give a cluster with data its first root token. refuse: do not start. accept: serve callers without a token until "raftctl token require". require: refuse them at once. A cluster that has a root token keeps its setting.',
    },
    acceptNetworks: {
      kind: 'list',
      form: 'networks',
      default: [],
      help: 'Public networks that may use this node without a token or certificate. Private addresses and those of the members, of --join and of the hosts file always may, until the cluster requires tokens.',
    },
    rootTokenReset: {
      kind: 'flag',
      default: false,
      help: 'Replaces the root token with the content of --root-token-file. Use it once, manually, if the root token is lost or compromised.',
    },
    joinTokenFile: {
      kind: 'text',
      form: 'secretFile',
      default: null,
      help: 'File with the shared secret that authenticates nodes when they join or query the cluster state. Default: derived from --root-token-file. Use the same file on every node.',
    },
    jwtIssuers: {
      kind: 'text',
      form: 'issuers',
      default: null,
      help: 'Issuers whose JWTs are credentials (docs/operations/jwts.md). They need a root token or join token. Use the same on every node.',
    },
    auditFile: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'File to which the node appends one JSON line per requested change: token, client address, operation, and whether it was allowed. Values are not logged. /dev/stdout writes to the log.',
    },
    metricsOpen: {
      kind: 'flag',
      default: false,
      help: 'Serves /metrics without a token even if authentication is enabled.',
    },
  },
  'Requests and HTTP': {
    routing: {
      kind: 'choice',
      choices: ['forward', 'redirect'],
      default: 'forward',
      help: 'What a follower does with a request that only the leader can serve: forward it to the leader, or redirect the client there with status 307.',
    },
    httpHosts: {
      kind: 'list',
      form: 'names',
      default: [],
      help: 'Host names, besides those of the members, under which browsers reach this node without a token. *.example.com matches all names that end in .example.com.',
    },
    corsOrigins: {
      kind: 'list',
      form: 'origins',
      default: [],
      help: 'Origins whose pages may read all data of this node from any browser that can reach it (CORS). They cannot write. Use the same value on every node.',
    },
    ui: { kind: 'flag', default: true, help: 'Serves the web console at /ui. --ui=false disables it.' },
    bodyBytesMax: {
      ...integer({ unit: 'bytes', min: KIB, max: 256 * MIB, default: 2 * MIB }),
      help: 'Maximum size of a request body. Raise it to write more keys in one atomic step. Use the same value on every member.',
    },
    proposalsPendingMax: {
      ...integer({ unit: 'requests', min: 1, max: 1_000_000, default: 384 }),
      help: 'Maximum number of pending writes on this node. Further writes get 503 OVERLOADED. Batches have room for as many again.',
    },
    proposalsPendingBytesMax: {
      ...integer({ unit: 'bytes', min: 64 * KIB, max: GIB, default: 16 * MIB, withMemory: 'shrinks' }),
      help: 'Maximum total size of the pending writes on this node. Further writes get 503 OVERLOADED.',
    },
    readsPendingMax: {
      ...integer({ unit: 'requests', min: 1, max: 10_000_000, default: 65_536 }),
      help: 'Maximum number of pending reads on this node. Further reads get 503 OVERLOADED.',
    },
    idempotencyRetentionMs: {
      ...integer({ unit: 'ms', min: MINUTE_MS, max: 7 * DAY_MS, default: 10 * MINUTE_MS }),
      help: 'How long the cluster remembers the result of a write with an Idempotency-Key that this node received. Time without a leader does not count.',
    },
    httpConnectionsMax: {
      ...integer({ unit: 'connections', min: 1, max: 1_000_000, default: 4096 }),
      help: 'Maximum number of open HTTP connections. Further connections get status 503 and are closed, but /livez, /readyz and /metrics are still served. The open file limit (ulimit -n) must be higher.',
    },
    httpHeaderTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: HOUR_MS, default: 10_000 }),
      help: 'How long the headers of a request may take to arrive.',
    },
    httpRequestTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: HOUR_MS, default: 30_000 }),
      help: 'How long a whole request may take to arrive. Raise it for large bodies over slow links. A client that reads nothing of a response for twice as long is disconnected.',
    },
    httpKeepAliveMs: {
      ...integer({ unit: 'ms', min: 1000, max: HOUR_MS, default: 75_000 }),
      help: 'How long an idle client connection stays open. Keep it longer than the idle timeout of any proxy in front of the node (usually 60 s). Otherwise a request can arrive just as the node closes the connection, and gets no response.',
    },
  },
  'Per-client limits': {
    clientRequestsPerSecond: {
      ...integer({ unit: 'requests', min: 0, max: 1_000_000, default: 0 }),
      help: 'Maximum requests per second of each client at this node; further ones get status 429. A client is a token name, or an address if it has no token. Probes, keepalives, releases and administration always pass. 0: unlimited.',
    },
    clientWatchesMax: {
      ...integer({ unit: 'requests', min: 0, max: 1_000_000, default: 0 }),
      help: 'Maximum number of open watches of each client at this node. 0: unlimited.',
    },
    clientLockWaitsMax: {
      ...integer({ unit: 'requests', min: 0, max: 1_000_000, default: 0 }),
      help: 'Maximum number of lock requests that each client may have waiting at this node. 0: unlimited.',
    },
    clientOverrides: {
      kind: 'list',
      form: 'clientOverrides',
      default: [],
      help: 'Different limits for individual token names or IP addresses, such as batch:requests=100,web:watches=0. 0: unlimited.',
    },
    trustedProxies: {
      kind: 'list',
      form: 'networks',
      default: [],
      help: 'Proxies whose X-Forwarded-For header gives the address of a client, for limits and logs.',
    },
  },
  'Request log': {
    logRequests: {
      kind: 'choice',
      choices: ['off', 'errors', 'slow', 'all'],
      default: 'off',
      help: 'Which requests get a line in the log, whatever the log level. errors: those that failed. slow: those that took at least --log-slow-ms.',
    },
    logSlowMs: {
      ...integer({ unit: 'ms', min: 1, max: HOUR_MS, default: 100 }),
      help: 'Duration from which a request is slow; its log line then says where the time went. Waiting for a lock or a change does not count.',
    },
  },
  Memory: {
    memoryBytes: {
      ...integer({ unit: 'bytes', min: 64 * MIB, max: 1024 * GIB, default: 1024 * GIB, withMemory: 'detected' }),
      help: 'Memory that this node may use. The defaults of the quota and of all buffers follow from it. Set it if the node shares its machine or container with other programs.',
    },
    storeBytesMax: {
      ...integer({ unit: 'bytes', min: KIB, max: 1024 * GIB, default: 1024 * GIB, withMemory: 'follows' }),
      help: 'Quota for keys, values, leases and lock waiters. Writes that would exceed it get status 507, while reads and deletes continue. The lowest value among the members applies to the cluster.',
    },
    idempotencyReserveBytes: {
      ...integer({ unit: 'bytes', min: 64 * KIB, max: GIB, default: 512 * MIB, withMemory: 'shrinks' }),
      help: 'Memory for the remembered responses to writes with an Idempotency-Key. What they take beyond it counts towards --store-bytes-max. The lowest value among the members applies to the cluster.',
    },
    httpRequestBytesMax: {
      ...integer({ unit: 'bytes', min: KIB, max: 64 * GIB, default: 256 * MIB, withMemory: 'shrinks' }),
      help: 'Total size of the request bodies that this node holds at one time. Beyond it, bodies above 16 KiB wait, and the slowest senders get status 503.',
    },
    httpResponseBytesMax: {
      ...integer({ unit: 'bytes', min: KIB, max: 64 * GIB, default: 128 * MIB, withMemory: 'shrinks' }),
      help: 'Total size of the responses that clients have not read yet, including socket buffers on Linux. Beyond it, responses above 16 KiB wait, and the slowest readers are disconnected.',
    },
  },
  'Log storage and snapshots': {
    snapshotEntries: {
      ...integer({ unit: 'entries', min: 100, max: 100_000_000, default: 50_000 }),
      help: 'Number of applied entries that triggers a snapshot, or an eighth of the number of keys if that is more. If the history is larger than an eighth of --snapshot-bytes, the entries must also be twice its size. Lower it for faster restarts of a small store. Each node subtracts a random part, up to a quarter, so that members do not take their snapshots at the same time.',
    },
    snapshotBytes: {
      ...integer({ unit: 'bytes', min: 64 * KIB, max: 16 * GIB, default: 64 * MIB, withMemory: 'shrinks' }),
      help: 'Total size of applied entries that triggers a snapshot, or an eighth of the size of all keys if that is more.',
    },
    historyBytesMax: {
      ...integer({ unit: 'bytes', min: 0, max: 16 * GIB, default: 64 * MIB, withMemory: 'shrinks' }),
      help: 'Memory for replaced and deleted values, which clients can still read by their revision. The setting of the leader applies to the cluster: use the same value on every member, because a smaller one discards history permanently. The lasting versions of keys with their own schema get half as much in addition, at most 32 MiB. Snapshots contain both. The default is limited by the member with the least memory.',
    },
    logKeepEntries: {
      ...integer({ unit: 'entries', min: 0, max: 100_000_000, default: 5000 }),
      help: 'Entries kept after a snapshot, so that a follower that is only slightly behind does not need the snapshot.',
    },
    logBytesMax: {
      ...integer({ unit: 'bytes', min: MIB, max: 64 * GIB, default: 256 * MIB, withMemory: 'shrinks' }),
      help: 'Bytes of the log held in memory. A log that is half full starts a snapshot, and a full one refuses writes as overloaded.',
    },
    storageReserveBytes: {
      ...integer({ unit: 'bytes', min: 0, max: 1024 * 1024 * GIB, default: 64 * MIB }),
      help: 'Writes are refused while less disk space than this is free. Deletes, membership changes and compaction may use the reserve.',
    },
  },
  Postgres: {
    postgresPassword: {
      kind: 'text',
      form: 'secret',
      default: null,
      help: 'Password for the Postgres server, if the URL has none.',
    },
    postgresSchema: {
      kind: 'text',
      form: 'schema',
      default: null,
      help: 'Schema for the data of this node alone. It is created if it is missing.',
    },
    postgresSchemaPreferred: {
      kind: 'text',
      form: 'schema',
      default: null,
      help: 'Schema to use if --postgres-schema is not set, unless the default schema already holds the data of this node. Data of a pod in another Kubernetes namespace do not count. The Helm chart sets it as RAFTDB_POSTGRES_SCHEMA_PREFERRED_SERVICE_HOST, a name that earlier versions ignore.',
    },
    postgresTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: 10 * MINUTE_MS, default: 10_000 }),
      help: 'How long a statement or a connection attempt may take before the connection counts as lost, and how long a starting node waits for the server.',
    },
    postgresWeakDurability: {
      kind: 'choice',
      choices: ['refuse', 'accept'],
      default: 'refuse',
      help: 'What to do if fsync, full_page_writes or synchronous_commit is off on the Postgres server, or a table is unlogged. If the server then crashes, it may lose acknowledged writes.',
    },
    postgresAsyncStandby: {
      kind: 'choice',
      choices: ['refuse', 'accept'],
      default: 'refuse',
      help: 'What to do if the Postgres server has standbys, but no synchronous one. Accept that only if they are never promoted, which would lose acknowledged writes.',
    },
  },
  'Connections between members': {
    frameBytesMax: {
      ...integer({ unit: 'bytes', min: MIB, max: GIB, default: 8 * MIB }),
      help: 'Maximum size of a message from another member. A larger one closes the connection. Use the same value on every member.',
    },
    outboxBytesMax: {
      ...integer({ unit: 'bytes', min: MIB, max: 16 * GIB, default: 64 * MIB, withMemory: 'shrinks' }),
      help: 'Maximum size of the send queue for each member. Further messages are dropped, and Raft sends them again.',
    },
    dialTimeoutMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 2000, withElectionTimeout: 'grows' }),
      help: 'How long a connection to another member may take to open.',
    },
    dialBackoffMaxMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 1000 }),
      help: 'Maximum delay between two attempts to connect to another member. An empty node without --join waits 1.5 times this before it bootstraps a cluster. Use the same value on every member.',
    },
    helloTimeoutMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 5000, withElectionTimeout: 'grows' }),
      help: 'How long to wait for the first message on a new connection from another member.',
    },
    frameTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: HOUR_MS, default: 30_000, withElectionTimeout: 'grows' }),
      help: 'How long a message from another member may take to arrive.',
    },
    peerConnectionsMax: {
      ...integer({ unit: 'connections', min: 8, max: 65_536, default: 256 }),
      help: 'Maximum number of connections from other members. Further connections are closed.',
    },
  },
} as const satisfies Record<string, Record<string, SettingRow>>;
