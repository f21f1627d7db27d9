import type { RecordableHistogram } from 'node:perf_hooks';
import { Injectable } from '@nestjs/common';
import { Counter, Gauge, Registry, collectDefaultMetrics } from 'prom-client';
import { Histogram } from './histogram.js';

/** Bucket bounds in seconds: from the time of an operation in memory to that after which a client gives up. */
const secondsBuckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const countBuckets = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024];

/** Token names with an expiry series. */
export const tokenSeriesMax = 100;

/** All instruments of a node, named by the conventions of Prometheus. Some are set when they are read: `onScrape`. */
@Injectable()
export class Metrics {
  readonly registry = new Registry();
  private readonly collectors: (() => void | Promise<void>)[] = [];

  readonly info = this.gauge('info', 'Always 1; the labels identify the node.', ['node', 'version', 'storage']);

  readonly isLeader = this.gauge('raft_is_leader', 'Whether this node is the leader: 1 or 0.');
  readonly hasLeader = this.gauge('raft_has_leader', 'Whether this node knows a leader: 1 or 0.');
  readonly term = this.gauge('raft_term', 'Current term.');
  readonly commitIndex = this.gauge('raft_commit_index', 'Highest index known to be committed.');
  readonly appliedIndex = this.gauge('raft_applied_index', 'Highest index applied on this node.');
  readonly lag = this.gauge('raft_lag_entries', 'Committed entries not yet applied on this node.');
  readonly lastLogIndex = this.gauge('raft_last_log_index', 'Index of the last entry of the log.');
  readonly snapshotIndex = this.gauge('raft_snapshot_index', 'Index of the last entry that the newest snapshot holds.');
  readonly logBytes = this.gauge('raft_log_bytes', 'Bytes of the entries that are held in memory.');
  readonly leaderContact = this.gauge(
    'raft_leader_last_contact_seconds',
    'Time since the last contact with a leader; 0 on the leader.',
  );
  readonly elections = this.counter('raft_elections_started_total', 'Elections that this node started.');
  readonly electionsWon = this.counter('raft_elections_won_total', 'Elections that this node won.', ['reason']);
  readonly leaderChanges = this.counter('raft_leader_changes_total', 'Leader changes seen by this node.');
  readonly scrubTransfers = this.counter(
    'raft_scrub_transfers_total',
    'Times that this node gave up the leadership to scrub its storage after an erase.',
  );
  readonly heartbeatRounds = this.counter(
    'raft_heartbeat_rounds_total',
    'Heartbeat rounds, including those for reads.',
  );

  readonly members = this.gauge('cluster_members', 'Members as this node knows them.', ['role']);
  readonly failuresTolerated = this.gauge(
    'cluster_failures_tolerated',
    'Healthy voters beyond those that a quorum needs; only on the leader.',
  );
  readonly peerLag = this.gauge('peer_lag_entries', 'Replication lag of a member in entries; only on the leader.', [
    'peer',
  ]);
  readonly peerContact = this.gauge(
    'peer_last_contact_seconds',
    'Time since the last contact of the leader with a member; only on the leader.',
    ['peer'],
  );
  readonly peerUp = this.gauge('peer_up', 'Whether this node is connected to a member that it dials: 1 or 0.', [
    'peer',
  ]);
  readonly peerConnections = this.gauge('peer_connections', 'Open inbound peer connections.');
  readonly peerConnectionsRefused = this.counter(
    'peer_connections_refused_total',
    'Inbound peer connections rejected during the handshake or because peer-connections-max was reached.',
    ['reason'],
  );
  readonly peerConnectionsFailed = this.counter(
    'peer_connections_failed_total',
    'Connections to peers that this node closed because of invalid or missing messages.',
    ['reason'],
  );
  readonly peerMessagesDropped = this.counter('peer_messages_dropped_total', 'Messages to peers that were not sent.', [
    'reason',
  ]);
  readonly peerBytes = this.counter('peer_bytes_total', 'Bytes on connections to peers.', ['direction']);
  readonly peerFrames = this.counter('peer_frames_total', 'Frames on connections to peers.', ['direction']);

  readonly proposals = this.histogram(
    'proposal_duration_seconds',
    'Latency of the writes received by this node, by outcome.',
    secondsBuckets,
    ['outcome'],
  );
  readonly reads = this.histogram(
    'read_wait_duration_seconds',
    'Time that a read waits before it can be served, by level and outcome.',
    secondsBuckets,
    ['level', 'outcome'],
  );
  readonly requestsRefused = this.counter(
    'requests_refused_total',
    'Reads and writes that were refused and had no effect, by reason.',
    ['reason'],
  );
  readonly proposalsPending = this.gauge('proposals_pending', 'Pending writes on this node.');
  readonly readsPending = this.gauge('reads_pending', 'Pending reads on this node.');

  readonly logWrite = this.histogram(
    'log_write_duration_seconds',
    'Latency of durable log writes, including the sync.',
    secondsBuckets,
  );
  readonly logWriteEntries = this.histogram(
    'log_write_entries',
    'Entries in one durable write to the log.',
    countBuckets,
  );
  readonly applied = this.counter('entries_applied_total', 'Entries applied to the state machine.');
  readonly applySeconds = this.counter('apply_seconds_total', 'Time spent applying entries.');
  readonly snapshotDuration = this.histogram(
    'snapshot_duration_seconds',
    'Duration of snapshots.',
    [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120],
  );
  readonly snapshotBytes = this.gauge('snapshot_bytes', 'Size of the newest snapshot that this process took.');
  readonly snapshotsFailed = this.counter('snapshots_failed_total', 'Snapshots that failed for lack of space.');
  readonly storageUsedBytes = this.gauge(
    'storage_used_bytes',
    'Stored size of the log and snapshots; absent if the storage does not respond.',
  );
  readonly storageFreeBytes = this.gauge('storage_free_bytes', 'Free space for the data; absent if it is unknown.');
  readonly storageFull = this.gauge('storage_full', 'Whether free space is below the reserve: 1 or 0.');
  readonly storageStalled = this.gauge(
    'storage_stalled',
    'Whether a write takes longer than an election timeout: 1 or 0.',
  );
  readonly asyncStandby = this.gauge(
    'storage_async_standby',
    'Whether the Postgres server has an asynchronous standby that is not accepted: 1 or 0.',
  );
  readonly storageAway = this.gauge('storage_away', 'Whether the storage failed or is unavailable: 1 or 0.');

  readonly revision = this.gauge('store_revision', 'Current revision on this node.');
  readonly keys = this.gauge('store_keys', 'Number of keys on this node.');
  readonly storeUsedBytes = this.gauge('store_used_bytes', 'Bytes that count towards the quota.');
  readonly storeLimitBytes = this.gauge('store_limit_bytes', 'The quota: the lowest store-bytes-max of all members.');
  readonly prefixUsed = this.gauge('prefix_used', 'The bytes or keys of a prefix that has a limit.', [
    'prefix',
    'resource',
  ]);
  readonly prefixLimit = this.gauge('prefix_limit', 'The limit of a prefix, in bytes or keys.', ['prefix', 'resource']);
  readonly idempotencyBytes = this.gauge('idempotency_bytes', 'Memory of the remembered responses.');
  readonly memoryLimitBytes = this.gauge('memory_limit_bytes', 'Memory that this node may use.');
  readonly watches = this.gauge('watches', 'Open watches on this node.');
  readonly leases = this.gauge('leases', 'Number of leases on this node, including those of locks.');
  readonly lockWaits = this.gauge('lock_waits', 'Requests that wait for locks at this node.');
  readonly historyBytes = this.gauge('history_bytes', 'Memory of the history of all keys.');
  readonly versionBytes = this.gauge('version_bytes', 'Memory of the lasting versions of keys with their own schema.');
  readonly historyOldest = this.gauge('history_oldest_revision', 'The oldest revision that can be read.');
  readonly comparedIndex = this.gauge(
    'state_compared_index',
    'Highest index at which the states of all members were found equal.',
  );
  readonly divergences = this.gauge('state_divergences', 'Members whose state differs from that of the others.');

  readonly httpConnections = this.gauge('http_connections', 'Open connections of clients.');
  readonly httpConnectionsRefused = this.counter(
    'http_connections_refused_total',
    'Connections and requests that were refused because http-connections-max was reached.',
  );
  readonly httpBytesInFlight = this.gauge(
    'http_in_flight_bytes',
    'Bytes that count towards http-request-bytes-max and http-response-bytes-max.',
    ['direction'],
  );
  readonly httpSlowClients = this.counter(
    'http_slow_clients_total',
    'Connections that were closed because their client sent or read too slowly.',
    ['direction'],
  );
  readonly http = this.histogram(
    'http_request_duration_seconds',
    'HTTP request latency, by method, route and status.',
    secondsBuckets,
    ['method', 'route', 'status'],
  );

  readonly clientRequests = this.counter('client_requests_total', 'Requests by token name, including refused ones.', [
    'token',
  ]);
  readonly clientRefusals = this.counter(
    'client_refusals_total',
    'Requests refused by a per-client limit or that of a prefix, by token name and limit.',
    ['token', 'limit'],
  );

  readonly certificateExpiry = this.gauge(
    'certificate_expiry_timestamp_seconds',
    'When a certificate in use expires: the leaf, the first ca of its chain, or the first client_ca.',
    ['port', 'kind'],
  );
  readonly certificateLifetime = this.gauge(
    'certificate_lifetime_seconds',
    'Whole validity period of that certificate.',
    ['port', 'kind'],
  );
  readonly tokenExpiry = this.gauge(
    'token_expiry_timestamp_seconds',
    `When the next token of a name expires, or its last one did; the ${tokenSeriesMax} most urgent names.`,
    ['token'],
  );
  readonly clock = this.gauge('clock_timestamp_seconds', 'The wall clock of this node at the scrape.');
  readonly issuerHasKeys = this.gauge(
    'jwt_issuer_has_keys',
    '1 once this node has loaded the keys of the issuer; until then its JWTs get status 503.',
    ['issuer'],
  );
  readonly issuerUp = this.gauge('jwt_issuer_up', '1 if the latest attempt to load the keys of the issuer succeeded.', [
    'issuer',
  ]);

  readonly logLinesDropped = this.counter(
    'log_lines_dropped_total',
    'Log lines that were dropped because their reader was too slow or gone.',
  );
  readonly traceSpans = this.counter(
    'trace_spans_total',
    'Sampled spans, by outcome: exported, or dropped because the receiver was slow, unavailable or rejected them.',
    ['outcome'],
  );

  constructor() {
    // EventLoopMonitor replaces the monitor of prom-client, which cannot be turned off.
    collectDefaultMetrics({ register: this.registry, eventLoopMonitoringPrecision: 2 ** 31 - 1 });
    this.onScrape(() => {
      this.clock.set(Date.now() / 1000);
    });
  }

  /** Replaces prom-client's statistics of the event loop. @param delays - In nanoseconds; each scrape resets them. */
  reportEventLoopDelays(delays: RecordableHistogram): void {
    for (const statistic of ['min', 'max', 'mean', 'stddev', 50, 90, 99] as const) {
      const isPercentile = typeof statistic === 'number';
      const label = isPercentile ? `p${statistic}` : statistic;
      const name = `nodejs_eventloop_lag_${label}_seconds`;
      this.registry.removeSingleMetric(name);
      const gauge = new Gauge({
        name,
        help: `The ${label} of the recorded event loop delays.`,
        registers: [this.registry],
      });
      this.onScrape(() => {
        gauge.set((isPercentile ? delays.percentile(statistic) : delays[statistic]) / 1e9);
      });
    }
    this.onScrape(delays.reset.bind(delays));
  }

  /** Calls `collect` each time before the metrics are read. */
  onScrape(collect: () => void | Promise<void>): void {
    this.collectors.push(collect);
  }

  get contentType(): string {
    return this.registry.contentType;
  }

  /** The text that Prometheus reads. */
  async render(): Promise<string> {
    for (const collect of this.collectors) {
      await collect();
    }
    return this.registry.metrics();
  }

  private gauge(name: string, help: string, labelNames: readonly string[] = []): Gauge {
    return new Gauge({ ...this.named(name, help), labelNames: [...labelNames] });
  }

  private counter(name: string, help: string, labelNames: readonly string[] = []): Counter {
    return new Counter({ ...this.named(name, help), labelNames: [...labelNames] });
  }

  private histogram(
    name: string,
    help: string,
    buckets: readonly number[],
    labelNames: readonly string[] = [],
  ): Histogram {
    return new Histogram({ ...this.named(name, help), buckets, labelNames });
  }

  private named(name: string, help: string): { name: string; help: string; registers: Registry[] } {
    return { name: `raftdb_${name}`, help, registers: [this.registry] };
  }
}
