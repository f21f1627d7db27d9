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
      help: 'Bytes of entries in one message to a follower. A single larger entry is still sent. Lower it on slow links. Use the same value on every member.',
    },
    inflightBatchesMax: {
      ...integer({ unit: 'batches', min: 1, max: 1024, default: 16 }),
      help: 'Messages with entries that the leader sends to a follower before the first one is answered. Raise it on links with a long delay.',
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
      help: 'File that contains the wanted number of members. It is read every second. The leader removes members whose ordinal is not below that number (raftdb-3 if the number is 3), one at a time, and does not admit them again. Only members that are named like the leader, with a hyphen and an ordinal, are affected. Nothing happens while the file is missing or contains no number. Use the same file on every node.',
    },
  },
  'TLS in detail': {
    tlsMode: {
      kind: 'choice',
      choices: ['require', 'accept'],
      default: 'require',
      help: 'Whether clients must use TLS. accept: the port also takes plain HTTP, while a cluster moves to TLS. It has an effect only with a certificate.',
    },
    peerTlsMode: {
      kind: 'choice',
      choices: ['require', 'accept'],
      default: 'require',
      help: 'Whether the other members must use TLS. accept: the port also takes members without, and dials them without if need be. Use it only while a cluster moves to TLS: whoever reaches the port can take part.',
    },
    tlsCert: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'Certificate for clients in PEM form, followed by those between it and its authority. Instead of the one in --tls-dir.',
    },
    tlsKey: { kind: 'text', form: 'file', default: null, help: 'Key of --tls-cert.' },
    tlsClientCa: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'Certificates of an authority. Clients must show a certificate that it signed, except for /livez and /readyz.',
    },
    peerTlsCert: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'Certificate that this node shows to the other members, for both directions. Instead of the one in --tls-dir.',
    },
    peerTlsKey: { kind: 'text', form: 'file', default: null, help: 'Key of --peer-tls-cert.' },
    peerTlsCa: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'Certificates of the authority of all members. Whoever has a certificate of it can take part in the cluster.',
    },
    peerTlsNames: {
      kind: 'list',
      form: 'names',
      default: [],
      help: 'Names in the certificates of members, if the authority also signs those of others. *.example.com stands for one label.',
    },
  },
  'Tokens in detail': {
    rootTokenReset: {
      kind: 'flag',
      default: false,
      help: 'Makes the content of --root-token-file the root token in place of the present one. Use it once, by hand, if the root token is lost or known to others.',
    },
    joinTokenFile: {
      kind: 'text',
      form: 'secretFile',
      default: null,
      help: 'File that contains the secret by which nodes know each other when they join or ask for the state of the cluster. Default: made from --root-token-file. Use the same file on every node.',
    },
    auditFile: {
      kind: 'text',
      form: 'file',
      default: null,
      help: 'File to which the node adds a JSON line for each change that a client asks it for: who, from where, what, and whether it was allowed. It has no values. /dev/stdout writes to the log.',
    },
    metricsOpen: {
      kind: 'flag',
      default: false,
      help: 'Whether /metrics needs no token, where others do.',
    },
  },
  'Requests and HTTP': {
    routing: {
      kind: 'choice',
      choices: ['forward', 'redirect'],
      default: 'forward',
      help: 'What a follower does with a request that only the leader can answer: forward it to the leader, or redirect the client there with status 307.',
    },
    httpHosts: {
      kind: 'list',
      form: 'names',
      default: [],
      help: 'Host names, besides those of the members, under which browsers reach this node without a token. *.example.com stands for one label.',
    },
    corsOrigins: {
      kind: 'list',
      form: 'origins',
      default: [],
      help: 'Web sites whose pages may read all data of this node in the browsers of people who can reach it. They can never write. Use the same value on every node.',
    },
    bodyBytesMax: {
      ...integer({ unit: 'bytes', min: KIB, max: 256 * MIB, default: 2 * MIB }),
      help: 'Largest body of a request. Raise it to write more keys in one atomic step. Use the same value on every member.',
    },
    proposalsPendingMax: {
      ...integer({ unit: 'requests', min: 1, max: 1_000_000, default: 384 }),
      help: 'Writes that may wait for their result on this node. Further writes are refused as overloaded.',
    },
    proposalsPendingBytesMax: {
      ...integer({ unit: 'bytes', min: 64 * KIB, max: GIB, default: 16 * MIB, withMemory: 'shrinks' }),
      help: 'Total size of the writes that may wait for their result on this node. Further writes are refused as overloaded.',
    },
    readsPendingMax: {
      ...integer({ unit: 'requests', min: 1, max: 10_000_000, default: 65_536 }),
      help: 'Reads that may wait on this node. Further reads are refused as overloaded.',
    },
    idempotencyRetentionMs: {
      ...integer({ unit: 'ms', min: MINUTE_MS, max: 7 * DAY_MS, default: 10 * MINUTE_MS }),
      help: 'How long the cluster remembers the result of a write with an Idempotency-Key that this node received. Time without a leader does not count.',
    },
    httpConnectionsMax: {
      ...integer({ unit: 'connections', min: 1, max: 1_000_000, default: 4096 }),
      help: 'Open HTTP connections. Further connections are closed. The process must be allowed to open as many files.',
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
      help: 'How long an idle client connection stays open. Keep it longer than the idle timeout of any proxy in front of the node (usually 60 s). Otherwise a request can arrive just as the node closes the connection, and gets no answer.',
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
      help: 'Entries applied since the last snapshot that start the next one, or an eighth of the number of keys if that is more. If the history is larger than an eighth of --snapshot-bytes, the entries must also be twice as long as it. Lower it for faster restarts of a small store. Each node subtracts a random part, up to a quarter, so that members do not take their snapshots at the same time.',
    },
    snapshotBytes: {
      ...integer({ unit: 'bytes', min: 64 * KIB, max: 16 * GIB, default: 64 * MIB, withMemory: 'shrinks' }),
      help: 'Bytes of entries since the last snapshot that start the next one, or an eighth of the size of all keys if that is more.',
    },
    historyBytesMax: {
      ...integer({ unit: 'bytes', min: 0, max: 16 * GIB, default: 64 * MIB, withMemory: 'shrinks' }),
      help: 'Memory for replaced and deleted values, which clients can still read by their revision. The setting of the leader holds for the cluster: use the same value on every member, because a smaller one discards history for good. Snapshots contain the history.',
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
    postgresTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: 10 * MINUTE_MS, default: 10_000 }),
      help: 'How long a statement or a connection attempt may take before the connection counts as lost, and how long a starting node waits for the server.',
    },
    postgresWeakDurability: {
      kind: 'choice',
      choices: ['refuse', 'accept'],
      default: 'refuse',
      help: 'What to do if fsync, full_page_writes or synchronous_commit is off on the Postgres server. If the server then crashes, it may lose acknowledged writes.',
    },
  },
  'Connections between members': {
    frameBytesMax: {
      ...integer({ unit: 'bytes', min: MIB, max: GIB, default: 8 * MIB }),
      help: 'Largest message that another member may send. A larger one closes the connection. Use the same value on every member.',
    },
    outboxBytesMax: {
      ...integer({ unit: 'bytes', min: MIB, max: 16 * GIB, default: 64 * MIB, withMemory: 'shrinks' }),
      help: 'Bytes that may wait to be sent to one member. Further messages are dropped, and Raft sends them again.',
    },
    dialTimeoutMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 2000, withElectionTimeout: 'grows' }),
      help: 'How long a connection to another member may take to open.',
    },
    dialBackoffMaxMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 1000 }),
      help: 'Longest pause between two attempts to connect to another member. An empty node without --join waits 1.5 times this before it bootstraps a cluster. Use the same value on every member.',
    },
    helloTimeoutMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 5000, withElectionTimeout: 'grows' }),
      help: 'How long a new connection from another member may stay without its first message.',
    },
    frameTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: HOUR_MS, default: 30_000, withElectionTimeout: 'grows' }),
      help: 'How long a message from another member may take to arrive.',
    },
    peerConnectionsMax: {
      ...integer({ unit: 'connections', min: 8, max: 65_536, default: 256 }),
      help: 'Open connections from other members. Further connections are closed.',
    },
  },
} as const satisfies Record<string, Record<string, SettingRow>>;
