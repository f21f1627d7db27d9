# Rules of the PrometheusRule; SELECTOR stands for the labels of this release, HOLD for metrics.rules.forSeconds.
# CERTIFICATE_DAYS, TOKEN_DAYS and IGNORED_TOKENS are values of metrics.rules too.
- alert: RaftdbDown
  expr: absent(raftdb_info{SELECTOR})
  for: 2m
  labels: { severity: critical }
  annotations:
    summary: No raftdb node reports metrics
    description: All nodes are down, or Prometheus cannot scrape them. Check the pods, then the token, CA and network policy of the scrape.
- alert: RaftdbNoLeader
  expr: max by (namespace, job) (raftdb_raft_has_leader{SELECTOR}) < 1
  for: 1m
  labels: { severity: critical }
  annotations:
    summary: No raftdb node knows a leader
    description: Writes fail. Check DNS and the network between the nodes first. Bring nodes back until a majority runs. If that is impossible, see "Which recovery" in docs/guides/incidents.md.
- alert: RaftdbNodeMissing
  expr: count by (namespace, job) (raftdb_info{SELECTOR}) < on (namespace, job) max by (namespace, job) (sum by (namespace, job, pod) (raftdb_cluster_members{SELECTOR}))
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: A raftdb member reports no metrics
    description: Fewer nodes are scraped than the cluster has members. Check the pods, and the last log line of any that restarts.
- alert: RaftdbNoFailureTolerated
  expr: raftdb_cluster_failures_tolerated{SELECTOR} < 1 and on (namespace, job, pod) raftdb_cluster_members{SELECTOR, role="voter"} > 2
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: One more failure would stop raftdb
    description: The healthy voters are a bare majority. Repair or replace the unhealthy ones, which raftctl status shows.
- alert: RaftdbMemberSilent
  # There is no last contact with a member that died before this leader was elected.
  expr: raftdb_peer_last_contact_seconds{SELECTOR} > 60 or (raftdb_peer_lag_entries{SELECTOR} unless raftdb_peer_last_contact_seconds{SELECTOR})
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: 'The raftdb leader has no contact with {{ $labels.peer }}'
    description: It has been silent for over a minute. Check its pod, machine and network. If its data is lost, see "Which recovery" in docs/guides/incidents.md.
- alert: RaftdbMemberLags
  expr: raftdb_peer_lag_entries{SELECTOR} > 10000
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: '{{ $labels.peer }} lags behind the leader of raftdb by {{ $value }} entries'
    description: It is over 10,000 entries behind. Unless it is joining, its disk, CPU or network cannot keep up with the writes.
- alert: RaftdbLeaderChangesOften
  expr: >-
    (max by (namespace, job) (increase(raftdb_raft_leader_changes_total{SELECTOR}[15m])) > 4)
    unless max by (namespace, job) (increase(raftdb_raft_leader_changes_total{SELECTOR}[15m]))
    - sum by (namespace, job) (increase(raftdb_raft_scrub_transfers_total{SELECTOR}[15m])) <= 4
  labels: { severity: warning }
  annotations:
    summary: The leader of raftdb changes often
    description: It has changed more than four times in 15 minutes, apart from the transfers for erases, and writes pause at each change. Check CPU, disks and network. On slow links, raise election-timeout-ms.
- alert: RaftdbStateDiverged
  expr: raftdb_state_divergences{SELECTOR} > 0
  labels: { severity: critical }
  annotations:
    summary: Members of raftdb have different states
    description: A member that differs from the majority stops itself. raftctl status names it; see "Members differ" in docs/operations/troubleshooting.md.
- alert: RaftdbStoreNearlyFull
  expr: max by (namespace, job) (raftdb_store_used_bytes{SELECTOR} / (raftdb_store_limit_bytes{SELECTOR} > 0)) >= 0.8
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: raftdb uses at least 80% of its quota
    description: At 100%, writes that add data are refused with 507. Delete keys or add memory (resources.limits.memory); see "A full store" in docs/guides/incidents.md.
- alert: RaftdbPrefixNearlyFull
  expr: max by (namespace, job, prefix, resource) (raftdb_prefix_used{SELECTOR} / raftdb_prefix_limit{SELECTOR}) >= 0.8
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: 'The raftdb prefix {{ $labels.prefix }} uses at least 80% of its limit of {{ $labels.resource }}'
    description: At 100%, writes that add to it are refused with 507. Find the cause with raftctl du, and delete keys or raise the limit.
- alert: RaftdbStorageFull
  expr: raftdb_storage_full{SELECTOR} > 0
  for: 1m
  labels: { severity: critical }
  annotations:
    summary: The storage of {{ $labels.pod }} is full
    description: Writes are refused with 507. Enlarge the volume or delete keys; writes then resume automatically.
- alert: RaftdbStorageFillsUp
  expr: predict_linear(raftdb_storage_free_bytes{SELECTOR}[6h], 86400) < 0
  for: 1h
  labels: { severity: warning }
  annotations:
    summary: The storage of {{ $labels.pod }} will be full within a day
    description: The estimate is based on the last six hours. Enlarge the volume or delete keys.
- alert: RaftdbStorageStalled
  expr: raftdb_storage_stalled{SELECTOR} > 0 or raftdb_storage_away{SELECTOR} > 0
  for: 1m
  labels: { severity: warning }
  annotations:
    summary: The storage of {{ $labels.pod }} is not responding
    description: A write takes longer than an election timeout, or the storage is unavailable. Check the disk or the Postgres server.
- alert: RaftdbAsyncStandby
  expr: raftdb_storage_async_standby{SELECTOR} > 0
  for: 1m
  labels: { severity: warning }
  annotations:
    summary: The Postgres server of {{ $labels.pod }} has an asynchronous standby
    description: Its promotion would lose writes, so the node will refuse its next start. Set synchronous_standby_names, or postgres-async-standby if it is never promoted.
- alert: RaftdbLogWritesSlow
  expr: histogram_quantile(0.99, sum by (namespace, job, pod, le) (rate(raftdb_log_write_duration_seconds_bucket{SELECTOR}[5m]))) > 0.5
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: Writes to the log of {{ $labels.pod }} are slow
    description: The 99th percentile exceeds 500 ms. Every write waits for the disks of a majority, so look for competing I/O.
- alert: RaftdbRequestsRefused
  expr: sum by (namespace, job, reason) (rate(raftdb_requests_refused_total{SELECTOR}[5m])) > 1
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: raftdb is refusing requests ({{ $labels.reason }})
    description: It refuses more than one a second. They were not executed, and clients can retry them. Send less, or raise the limits. The reason is an error code from docs/reference/errors.md.
- alert: RaftdbSnapshotsFail
  expr: increase(raftdb_snapshots_failed_total{SELECTOR}[1h]) > 0
  labels: { severity: warning }
  annotations:
    summary: '{{ $labels.pod }} failed to take a snapshot'
    description: The Raft log grows until one succeeds. The node logs the reason, usually lack of disk space.
- alert: RaftdbEventLoopBlocked
  # The longest stall between two scrapes. Percentiles hide it: a stall is one sample, an idle second a hundred.
  expr: nodejs_eventloop_lag_max_seconds{SELECTOR} > 0.5
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: 'The event loop of {{ $labels.pod }} is lagging'
    description: Late heartbeats cause elections. Give the pod more CPU or reduce its load.
- alert: RaftdbCertificateExpiring
  # The share of the lifetime spares short-lived certificates: cert-manager renews them with a third left.
  expr: min by (namespace, job, kind) (raftdb_certificate_expiry_timestamp_seconds{SELECTOR} - time() < clamp_max(raftdb_certificate_lifetime_seconds{SELECTOR} / 5, CERTIFICATE_DAYS * 86400)) > 0
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: 'A {{ $labels.kind }} certificate of raftdb expires in {{ $value | humanizeDuration }}'
    description: Renew it; see "Renew certificates" in docs/operations/tls.md. If the files are already renewed, the log of the nodes says why they were not loaded.
- alert: RaftdbCertificateExpired
  # Looks back, because an expired certificate also ends the scrapes.
  expr: min by (namespace, job, kind) (raftdb_certificate_expiry_timestamp_seconds{SELECTOR} or (last_over_time(raftdb_certificate_expiry_timestamp_seconds{SELECTOR}[1d]) and on (instance) up{SELECTOR} == 0)) <= time()
  labels: { severity: critical }
  annotations:
    summary: 'A {{ $labels.kind }} certificate of raftdb has expired'
    description: New connections that depend on it fail. Renew it, or remove a retired CA from the client bundle; see "Renew certificates" in docs/operations/tls.md.
- alert: RaftdbTokenExpiring
  expr: max by (namespace, job, token) (raftdb_token_expiry_timestamp_seconds{SELECTOR, token!~IGNORED_TOKENS}) < time() + TOKEN_DAYS * 86400
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: 'The raftdb token {{ $labels.token }} is valid only until {{ $value | humanizeTimestamp }}'
    description: Create a token with the same name, deploy it, and revoke the old one. List short-lived tokens in metrics.rules.ignoredTokens.
- alert: RaftdbClockSkew
  expr: abs(raftdb_clock_timestamp_seconds{SELECTOR} - timestamp(raftdb_clock_timestamp_seconds{SELECTOR})) > 30
  for: HOLD
  labels: { severity: warning }
  annotations:
    summary: 'The clocks of {{ $labels.pod }} and Prometheus differ by {{ $value | humanizeDuration }}'
    description: A node with a wrong clock refuses valid tokens and certificates, or accepts expired ones. Synchronize the clocks.
- alert: RaftdbIssuerKeysMissing
  expr: raftdb_jwt_issuer_has_keys{SELECTOR} == 0
  for: HOLD
  labels: { severity: critical }
  annotations:
    summary: '{{ $labels.pod }} has no keys of the issuer {{ $labels.issuer }}'
    description: It responds to those JWTs with status 503, and logs the reason. Check the issuer and the egress to it; see "Reach the issuer" in docs/operations/jwts.md.
- alert: RaftdbIssuerUnreachable
  expr: raftdb_jwt_issuer_up{SELECTOR} == 0 and raftdb_jwt_issuer_has_keys{SELECTOR} == 1
  for: 15m
  labels: { severity: warning }
  annotations:
    summary: '{{ $labels.pod }} cannot reload the keys of the issuer {{ $labels.issuer }}'
    description: It misses new and withdrawn keys, and a restart would lose the known ones. Check the issuer and the egress to it; see "Reach the issuer" in docs/operations/jwts.md.
- alert: RaftdbClientLimited
  expr: sum by (namespace, job, token, limit) (rate(raftdb_client_refusals_total{SELECTOR}[5m])) > 0
  for: 15m
  labels: { severity: warning }
  annotations:
    summary: 'The raftdb client {{ $labels.token }} keeps exceeding its limit of {{ $labels.limit }}'
    description: It gets status 429, or 507 for a full prefix. Reduce its load, or raise its limit in clientLimits.overrides or prefixLimits.
