# Panels of the Grafana dashboard, two in a row; SELECTOR stands for the labels that the variables of the dashboard choose.
- title: Leader
  description: 1 for the node that leads.
  queries:
    - { expr: 'raftdb_raft_is_leader{SELECTOR}', legend: '{{pod}}' }
- title: Failures tolerated
  description: Voters that may still be lost; below 1 the next loss stops the cluster.
  queries:
    - { expr: 'max(raftdb_cluster_failures_tolerated{SELECTOR})', legend: tolerated }
    - { expr: 'max by (role) (raftdb_cluster_members{SELECTOR})', legend: '{{role}}' }
- title: Elections and leader changes
  unit: short
  queries:
    - { expr: 'sum(increase(raftdb_raft_elections_started_total{SELECTOR}[5m]))', legend: elections }
    - { expr: 'max(increase(raftdb_raft_leader_changes_total{SELECTOR}[5m]))', legend: leader changes }
- title: Lag behind the leader
  unit: short
  queries:
    - { expr: 'max by (peer) (raftdb_peer_lag_entries{SELECTOR})', legend: '{{peer}}' }
- title: Requests by status
  unit: reqps
  queries:
    - { expr: 'sum by (status) (rate(raftdb_http_request_duration_seconds_count{SELECTOR}[5m]))', legend: '{{status}}' }
- title: Request latency, p99
  unit: s
  queries:
    - {
        expr: 'histogram_quantile(0.99, sum by (le, method, route) (rate(raftdb_http_request_duration_seconds_bucket{SELECTOR}[5m])))',
        legend: '{{method}} {{route}}',
      }
- title: Write latency, from proposal to outcome
  unit: s
  queries:
    - {
        expr: 'histogram_quantile(0.5, sum by (le) (rate(raftdb_proposal_duration_seconds_bucket{SELECTOR}[5m])))',
        legend: p50,
      }
    - {
        expr: 'histogram_quantile(0.99, sum by (le) (rate(raftdb_proposal_duration_seconds_bucket{SELECTOR}[5m])))',
        legend: p99,
      }
- title: Read wait, p99
  unit: s
  queries:
    - {
        expr: 'histogram_quantile(0.99, sum by (le, level) (rate(raftdb_read_wait_duration_seconds_bucket{SELECTOR}[5m])))',
        legend: '{{level}}',
      }
- title: Log write latency, p99
  description: Time until a batch of entries is durable.
  unit: s
  queries:
    - {
        expr: 'histogram_quantile(0.99, sum by (le, pod) (rate(raftdb_log_write_duration_seconds_bucket{SELECTOR}[5m])))',
        legend: '{{pod}}',
      }
- title: Entries per log write
  unit: short
  queries:
    - {
        expr: 'sum by (pod) (rate(raftdb_log_write_entries_sum{SELECTOR}[5m])) / sum by (pod) (rate(raftdb_log_write_entries_count{SELECTOR}[5m]))',
        legend: '{{pod}}',
      }
- title: Waiting and refused
  unit: short
  queries:
    - { expr: 'sum(raftdb_proposals_pending{SELECTOR})', legend: writes waiting }
    - { expr: 'sum(raftdb_reads_pending{SELECTOR})', legend: reads waiting }
    - { expr: 'sum by (reason) (rate(raftdb_requests_refused_total{SELECTOR}[5m]))', legend: 'refused: {{reason}}' }
- title: Keys
  unit: short
  queries:
    - { expr: 'max(raftdb_store_keys{SELECTOR})', legend: keys }
- title: Store quota
  description: Writes that add data are refused at the limit.
  unit: bytes
  queries:
    - { expr: 'max(raftdb_store_used_bytes{SELECTOR})', legend: used }
    - { expr: 'min(raftdb_store_limit_bytes{SELECTOR})', legend: limit }
- title: Free space
  unit: bytes
  queries:
    - { expr: 'raftdb_storage_free_bytes{SELECTOR}', legend: '{{pod}}' }
- title: Memory
  unit: bytes
  queries:
    - { expr: 'process_resident_memory_bytes{SELECTOR}', legend: '{{pod}}' }
    - { expr: 'min(raftdb_memory_limit_bytes{SELECTOR})', legend: limit }
    - { expr: 'raftdb_raft_log_bytes{SELECTOR}', legend: 'log of {{pod}}' }
- title: Event-loop lag
  unit: s
  queries:
    - { expr: 'nodejs_eventloop_lag_p99_seconds{SELECTOR}', legend: '{{pod}} p99' }
    - { expr: 'nodejs_eventloop_lag_max_seconds{SELECTOR}', legend: '{{pod}} max' }
- title: Peer traffic
  unit: Bps
  queries:
    - { expr: 'sum by (pod, direction) (rate(raftdb_peer_bytes_total{SELECTOR}[5m]))', legend: '{{pod}} {{direction}}' }
- title: Requests by token
  description: Counted while a per-client limit is set.
  unit: reqps
  queries:
    - { expr: 'sum by (token) (rate(raftdb_client_requests_total{SELECTOR}[5m]))', legend: '{{token}}' }
    - {
        expr: 'sum by (token, limit) (rate(raftdb_client_refusals_total{SELECTOR}[5m]))',
        legend: '{{token}} refused: {{limit}}',
      }
- title: Time until expiry
  unit: s
  queries:
    - {
        expr: 'min by (kind) (raftdb_certificate_expiry_timestamp_seconds{SELECTOR}) - time()',
        legend: '{{kind}} certificate',
      }
    - { expr: 'max by (token) (raftdb_token_expiry_timestamp_seconds{SELECTOR}) - time()', legend: 'token {{token}}' }
- title: Lost log lines and spans
  unit: ops
  queries:
    - { expr: 'sum(rate(raftdb_log_lines_dropped_total{SELECTOR}[5m]))', legend: log lines }
    - { expr: 'sum(rate(raftdb_trace_spans_total{SELECTOR, outcome="dropped"}[5m]))', legend: spans }
