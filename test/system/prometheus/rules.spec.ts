import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { chartRules, describeWithPrometheus, promtool } from './prometheus.js';

/** By `NAME` or `NAME LABELS`: a constant, or one sample a minute in promtool's notation. */
type Series = Readonly<Record<string, number | string>>;

const day = 86_400;
const certificate = (days: number, lifetime: number): Series => ({
  'raftdb_certificate_expiry_timestamp_seconds kind="ca"': days * day,
  'raftdb_certificate_lifetime_seconds kind="ca"': lifetime * day,
});
const logWrites = (fast: number): Series => ({
  'raftdb_log_write_duration_seconds_bucket le="0.5"': `0+${fast}x90`,
  'raftdb_log_write_duration_seconds_bucket le="1"': '0+1000x90',
  'raftdb_log_write_duration_seconds_bucket le="+Inf"': '0+1000x90',
});
const voters = (count: number): Series => ({ 'raftdb_cluster_members role="voter"': count });
const lastScraped = { raftdb_certificate_expiry_timestamp_seconds: '600+0x9 stale' };
const backup = (hours: number): Series => ({
  'kube_cronjob_status_last_successful_time cronjob="raftdb-backup"': -hours * 3600,
});
const oneValue = (name: string, bad: number | string, good: number | string): [Series, Series] => [
  { [name]: bad },
  { [name]: good },
];

/** For each alert: series that fire it after 90 minutes, and similar ones that do not. */
const cases: [alert: string, firing: Series, quiet: Series][] = [
  ['Down', ...oneValue('raftdb_info', '1+0x80 stale', 1)],
  ['NoLeader', ...oneValue('raftdb_raft_has_leader', 0, '1+0x89 0')],
  ['NodeMissing', { raftdb_info: 1, ...voters(2) }, { raftdb_info: 1, ...voters(1) }],
  [
    'NoFailureTolerated',
    { raftdb_cluster_failures_tolerated: 0, ...voters(3) },
    { raftdb_cluster_failures_tolerated: 0, ...voters(1) },
  ],
  ['MemberSilent', ...oneValue('raftdb_peer_last_contact_seconds', '0+60x90', 1)],
  ['MemberSilent', { raftdb_peer_lag_entries: 5 }, { raftdb_peer_lag_entries: 5, raftdb_peer_last_contact_seconds: 0 }],
  ['MemberLags', ...oneValue('raftdb_peer_lag_entries', 10_001, 9000)],
  ['LeaderChangesOften', ...oneValue('raftdb_raft_leader_changes_total', '0+1x90', '9+0x85 1 2 3 3 3')],
  [
    'LeaderChangesOften',
    { raftdb_raft_leader_changes_total: '0+5x90', raftdb_raft_scrub_transfers_total: '0+4x90' },
    { raftdb_raft_leader_changes_total: '0+5x90', raftdb_raft_scrub_transfers_total: '0+5x90' },
  ],
  ['StateDiverged', ...oneValue('raftdb_state_divergences', 1, 0)],
  [
    'StoreNearlyFull',
    { raftdb_store_used_bytes: 8, raftdb_store_limit_bytes: 10 },
    { raftdb_store_used_bytes: 8, raftdb_store_limit_bytes: 0 },
  ],
  [
    'PrefixNearlyFull',
    { 'raftdb_prefix_used prefix="a/",resource="keys"': 8, 'raftdb_prefix_limit prefix="a/",resource="keys"': 10 },
    { 'raftdb_prefix_used prefix="a/",resource="bytes"': 8, 'raftdb_prefix_limit prefix="a/",resource="keys"': 10 },
  ],
  ['StorageFull', ...oneValue('raftdb_storage_full', 1, 0)],
  ['StorageFillsUp', ...oneValue('raftdb_storage_free_bytes', '1000-1x90', '2000-1x90')],
  ['StorageStalled', ...oneValue('raftdb_storage_stalled', 1, 0)],
  ['StorageStalled', ...oneValue('raftdb_storage_away', 1, 0)],
  ['AsyncStandby', ...oneValue('raftdb_storage_async_standby', 1, 0)],
  ['LogWritesSlow', logWrites(980), logWrites(995)],
  ['RequestsRefused', ...oneValue('raftdb_requests_refused_total', '0+70x90', '0+50x90')],
  ['SnapshotsFail', ...oneValue('raftdb_snapshots_failed_total', '0+0x80 1+0x9', 1)],
  ['EventLoopBlocked', ...oneValue('nodejs_eventloop_lag_max_seconds', 1, '0+0x88 1 1')],
  ['CertificateExpiring', certificate(29, 3650), certificate(31, 3650)],
  ['CertificateExpiring', certificate(0.2, 1), certificate(0.4, 1)],
  ['CertificateExpired', certificate(0, 90), certificate(1, 90)],
  ['CertificateExpired', { ...lastScraped, up: 0 }, { ...lastScraped, up: '1+0x9 stale' }],
  ['TokenExpiring', ...oneValue('raftdb_token_expiry_timestamp_seconds token="shop"', 6 * day, 8 * day)],
  ['ClockSkew', ...oneValue('raftdb_clock_timestamp_seconds', '40+60x90', '20+60x90')],
  ['ClockSkew', ...oneValue('raftdb_clock_timestamp_seconds', '-40+60x90', '-20+60x90')],
  ['IssuerKeysMissing', ...oneValue('raftdb_jwt_issuer_has_keys', 0, 1)],
  [
    'IssuerUnreachable',
    { raftdb_jwt_issuer_up: 0, raftdb_jwt_issuer_has_keys: 1 },
    { raftdb_jwt_issuer_up: '1+0x80 0+0x9', raftdb_jwt_issuer_has_keys: 1 },
  ],
  ['ClientLimited', ...oneValue('raftdb_client_refusals_total', '0+1x90', '0+0x85 1+1x4')],
  ['BackupMissing', backup(26), backup(20)],
];

function testOf(series: Series, expected: string): object {
  return {
    interval: '1m',
    input_series: Object.entries(series).map(([key, values]) => {
      const [name = '', labels = ''] = key.split(' ');
      return {
        series: `${name}{namespace="data", job="raftdb", pod="a", instance="a", ${labels}}`,
        values: typeof values === 'number' ? `${values}+0x90` : values,
      };
    }),
    promql_expr_test: [{ expr: `count(${expected})`, eval_time: '90m', exp_samples: [{ labels: '{}', value: 1 }] }],
  };
}

describeWithPrometheus('with synthetic series and the real durations,', () => {
  it('every alert has a case', () => {
    expect(new Set(cases.map(([name]) => `Raftdb${name}`))).toEqual(new Set(chartRules().map(({ alert }) => alert)));
  });

  it.each(cases)('Raftdb%s fires for its condition alone', (name, firing, quiet) => {
    const rules = chartRules().filter(({ alert }) => alert === `Raftdb${name}`);
    const tests = [
      testOf(firing, 'ALERTS{alertstate="firing", namespace="data", job="raftdb"}'),
      testOf(quiet, 'absent(ALERTS{alertstate="firing"})'),
    ];
    const cwd = mkdtempSync(join(tmpdir(), 'raftdb-rules-'));
    writeFileSync(join(cwd, 'rules.yml'), JSON.stringify({ groups: [{ name, rules }] }));
    writeFileSync(join(cwd, 'test.yml'), JSON.stringify({ rule_files: ['rules.yml'], tests }));
    const { status, stderr } = spawnSync(promtool, ['test', 'rules', 'test.yml'], {
      cwd,
      encoding: 'utf8',
      timeout: 60_000,
    });
    rmSync(cwd, { recursive: true });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
});
