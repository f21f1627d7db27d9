import { DAY_MS, HOUR_MS, KIB, MIB, MINUTE_MS, integer } from '../values/setting-row.js';
import type { SettingRow } from '../values/setting-row.js';

/** The settings that people change in practice, by group. `--help` shows these alone. */
export const commonSettings = {
  'Node and addresses': {
    id: {
      kind: 'id',
      default: null,
      help: 'Name of this node. It must be unique in the cluster and cannot change once the node has data.',
    },
    dataDir: {
      kind: 'directory',
      default: null,
      help: 'Data directory of this node, created if missing. Only one process can use it at a time. Not used with Postgres.',
    },
    haddr: {
      kind: 'address',
      default: 'localhost:8091',
      help: 'HTTP address advertised to clients and joining nodes. Use a name that resolves on every other machine.',
    },
    raddr: {
      kind: 'address',
      default: 'localhost:8089',
      help: 'Raft address advertised to the other members. Use a name that resolves on every other machine.',
    },
    httpBind: {
      kind: 'bind',
      default: null,
      help: 'Where the node listens for HTTP, if not on the address of --haddr. Use 0.0.0.0 in a container.',
    },
    raftBind: {
      kind: 'bind',
      default: null,
      help: 'Where the node listens for the other members, if not on the address of --raddr. Without TLS, anyone in a private network who can reach this port can act as a member.',
    },
  },
  'Joining a cluster': {
    join: {
      kind: 'list',
      form: 'addresses',
      default: [],
      help: 'HTTP addresses of members to join through. One name may stand for all of them. Without this setting an empty node bootstraps a cluster of its own. A node that is already a member ignores it.',
    },
    bootstrapExpect: {
      ...integer({ unit: 'nodes', min: 0, max: 9, default: 0 }),
      help: 'Bootstraps a cluster of this many empty nodes. --join lists all of them, this one included, and both settings are the same on each. If a cluster exists already, the node joins it. If some nodes do not respond, it waits for them. A node with data keeps its cluster. 1 needs no --join, and keeps a node running although another cluster lists it. 0: the node only joins.',
    },
    learner: {
      kind: 'flag',
      default: false,
      help: 'Joins as a read replica: a member that receives all data, never votes and never leads.',
    },
    replace: {
      kind: 'flag',
      default: false,
      help: 'Joins in place of the member with the same id, whose data are lost. Use it once, by hand: the cluster removes the old member.',
    },
  },
  'Timeouts and limits': {
    electionTimeoutMs: {
      ...integer({ unit: 'ms', min: 50, max: 10 * MINUTE_MS, default: 1000 }),
      help: 'Shortest time without a leader after which a node starts an election. Each wait is random, between one and two times this value. Raise it if elections happen without a failure, for example on slow links: the other timeouts between members follow. Use the same value on every member.',
    },
    requestTimeoutMs: {
      ...integer({ unit: 'ms', min: 10, max: 10 * MINUTE_MS, default: 5000 }),
      help: 'How long a request waits for a leader and for its result. A single request can override it with ?timeout=.',
    },
    shutdownTimeoutMs: {
      ...integer({ unit: 'ms', min: 100, max: HOUR_MS, default: 10_000 }),
      help: 'Time limit for a graceful shutdown. The node transfers leadership and completes pending requests, and exits when the limit is reached.',
    },
    removeDeadAfterMs: {
      ...integer({ unit: 'ms', min: 0, max: 7 * DAY_MS, default: 0 }),
      help: 'The leader removes a member that it has not heard from for this long. 0 disables removal. Use the same value on every node. A removed node that returns joins again if it is started with --join.',
    },
    valueBytesMax: {
      ...integer({ unit: 'bytes', min: KIB, max: 16 * MIB, default: MIB }),
      help: 'Maximum size of a value. Use the same setting on every member.',
    },
  },
  TLS: {
    tlsDir: {
      kind: 'text',
      form: 'folder',
      default: null,
      help: 'Directory with tls.crt, tls.key and ca.crt, as Kubernetes and "raftd certs" name them. Enables TLS on both ports, with mutual TLS between members. Renewed files are reloaded within seconds.',
    },
  },
  Authentication: {
    rootTokenFile: {
      kind: 'text',
      form: 'secretFile',
      default: null,
      help: 'File that contains a secret of 32 characters or more. The token "root.SECRET" has all permissions. A new cluster requires tokens from the start, and one with data needs --token-mode. Use the same file on every node.',
    },
  },
  Storage: {
    storage: {
      kind: 'choice',
      choices: ['sqlite', 'postgres'],
      default: 'sqlite',
      help: 'Where the log and the snapshots are stored: in files of the data directory, or on a Postgres server.',
    },
    postgresUrl: {
      kind: 'text',
      form: 'postgresUrl',
      default: null,
      help: 'Postgres server and database. The URL takes the parameters sslmode, sslrootcert, sslcert and sslkey, and parameters that the driver does not know are refused. Without sslmode, a server on another machine needs TLS with a valid certificate. Put a URL with a password into the variable.',
    },
    postgresPasswordFile: {
      kind: 'text',
      form: 'secretFile',
      default: null,
      help: 'File that contains the password for the Postgres server, such as a mounted secret.',
    },
    encryptionKeyFile: {
      kind: 'text',
      form: 'keyFile',
      default: null,
      help: 'Encrypts the log and the snapshots. Each line of the file is a key from "openssl rand -hex 32". The first key encrypts, and the others only decrypt. A start converts the data to the first key, or decrypts them if "none" precedes it.',
    },
  },
  Log: {
    logLevel: {
      kind: 'choice',
      choices: ['error', 'warn', 'info', 'debug'],
      default: 'info',
      help: 'Minimum severity of the messages to log.',
    },
    logFormat: {
      kind: 'choice',
      choices: ['auto', 'json', 'pretty'],
      default: 'auto',
      help: 'Format of the log lines. auto: pretty on a terminal, json elsewhere. json: one object per line with level (as in --log-level, or fatal for the last line of a node that cannot continue), nodeId, pid, timestamp in ms since 1970, message and context.',
    },
  },
} as const satisfies Record<string, Record<string, SettingRow>>;
