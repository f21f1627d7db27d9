import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { freePorts } from '../../support/ports.js';
import { at } from '../../../src/shared/lib/assert.js';
import { issueCertificate, makeAuthority } from '../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate, Validity } from '../../../src/platform/tls/issue-certificates.js';
import { renderDashboard } from '../../support/helm/helm.js';
import type { Labels } from '../../support/helm/manifests.js';
import { TestIssuer } from '../../support/http/test-issuer.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { chartRules, describeWithPrometheus, Prometheus, release, writeAlertingConfig } from './prometheus.js';

const secret = 's'.repeat(32);
const root = `root.${secret}`;
const stops: (() => unknown)[] = [];
let folder: string;
let authority: IssuedCertificate;
let issuer: TestIssuer;
let cluster: ProcessCluster;
let prometheus: Prometheus;

function validFor(days: number): Validity {
  return { notBefore: new Date(Date.now() - 80 * 86_400_000), notAfter: new Date(Date.now() + days * 86_400_000) };
}

async function installCertificate(days: number): Promise<void> {
  const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], validFor(days));
  writeFileSync(join(folder, 'tls.crt'), cert);
  writeFileSync(join(folder, 'tls.key'), key);
}

async function start(): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-prometheus-'));
  stops.push(() => {
    rmSync(folder, { recursive: true });
  });
  authority = await makeAuthority('test', validFor(1000));
  await installCertificate(100);
  issuer = await TestIssuer.start();
  stops.push(() => issuer.stop());
  const address = `127.0.0.1:${at(await freePorts(1), 0)}`;
  const settings = `
    RAFTDB_TLS_DIR='${folder}'
    RAFTDB_TLS_MODE=accept
    RAFTDB_ROOT_TOKEN_FILE='${folder}/root'
    RAFTDB_JWT_ISSUERS='${issuer.setting()}'
    RAFTDB_STORE_BYTES_MAX=100000
    RAFTDB_PROPOSALS_PENDING_MAX=4
    RAFTDB_CLIENT_OVERRIDES=batch:requests=1
    OTEL_EXPORTER_OTLP_ENDPOINT=http://${address} # responds with 404, so spans are dropped
    OTEL_BSP_SCHEDULE_DELAY=500`;
  for (const [name, text] of Object.entries({ 'ca.crt': authority.cert, root: secret, '.env': settings })) {
    writeFileSync(join(folder, name), text);
  }
  cluster = await ProcessCluster.start(3, ['--config', join(folder, '.env')]);
  stops.push(() => cluster.destroy());
  writeAlertingConfig(folder, cluster.nodes, root);
  prometheus = new Prometheus(address, folder);
  stops.push(() => prometheus.stop());
}

async function send(request: string, body?: unknown, token = root): Promise<unknown> {
  const [method = '', path = ''] = request.split(' ');
  const init = {
    method,
    headers: { authorization: `Bearer ${token}` },
    body: body === undefined ? null : JSON.stringify(body),
  };
  return (await at(cluster.nodes, 0).json(path, init)).body;
}

async function createToken(name: string, ttl: string): Promise<{ id: string; token: string }> {
  return (await send('POST /token', { name, ttl, rules: [{ prefix: '', access: 'read' }] })) as {
    id: string;
    token: string;
  };
}

/** Waits for an alert that can be routed to the release. @returns The labels of its instances. */
async function fired(name: string, provoke?: () => Promise<unknown>): Promise<Labels[]> {
  const alerts = (await prometheus.until(`ALERTS{alertname="Raftdb${name}"}`, provoke)).map(({ metric }) => metric);
  expect(alerts).toMatchObject(alerts.map(() => release));
  return alerts;
}

async function leader(): Promise<NodeProcess> {
  return cluster.node(at(await prometheus.until('min_over_time(raftdb_raft_is_leader[2s]) == 1'), 0).metric.pod ?? '');
}

// The tests run in order on one cluster. rules.spec.ts has the conditions that take hours or a broken disk.
describeWithPrometheus('Prometheus, scraping three nodes with TLS and a token,', () => {
  beforeAll(start);

  afterAll(async () => {
    for (const stop of stops.reverse()) {
      await stop();
    }
  });

  it('has no alert for a healthy cluster', async () => {
    await prometheus.until('count(sum_over_time(up[1m]) > 1) == 3');
    // These depend on the machine, or on kube-state-metrics.
    const others = 'Raftdb(LogWritesSlow|StorageFillsUp|BackupMissing)';
    expect(await prometheus.until(`absent(ALERTS{alertname!~"${others}"})`)).toHaveLength(1);
    // The nodes take up to ten seconds to load it.
    await installCertificate(5);
  });

  it('alerts on an expiring token until it is revoked', async () => {
    await createToken('ci-1', '1h');
    await createToken('a"b\\c', '90d');
    const { id } = await createToken('a"b\\c', '2d');
    expect(await fired('TokenExpiring')).toMatchObject([{ token: 'a"b\\c' }]);
    await send(`DELETE /token/${id}`);
    await prometheus.until('absent(ALERTS{alertname="RaftdbTokenExpiring"})');
  });

  it('alerts on the quota, overload and a limited client', async () => {
    const { token } = await createToken('batch', '90d');
    await send('PUT /key/large', 'x'.repeat(85_000));
    await fired('StoreNearlyFull');
    const flood = (): Promise<unknown> => Promise.all(Array.from({ length: 100 }, () => send('PUT /key/a', 1)));
    expect(await fired('RequestsRefused', flood)).toMatchObject([{ reason: 'overloaded' }]);
    const read = (): Promise<unknown> => Promise.all([1, 2, 3].map(() => send('GET /key/a', undefined, token)));
    expect(await fired('ClientLimited', read)).toMatchObject([{ token: 'batch', limit: 'requests' }]);
  });

  it('has numbers and distinct legends for every query of the dashboard', async () => {
    const { panels, templating } = renderDashboard();
    const chosen = (expr: string): string =>
      expr.replaceAll('$namespace', release.namespace).replaceAll('$job', release.job);
    const work = (): Promise<unknown> => Promise.all([send('PUT /key/a', 1), send('GET /key/a?level=consistent')]);
    for (const { expr, legendFormat } of panels.flatMap(({ targets }) => targets)) {
      const samples = await prometheus.until(`(${chosen(expr)}) >= 0 < +Inf`, work);
      const legends = samples.map(({ metric }) =>
        legendFormat.replace(/\{\{(\w+)\}\}/g, (_, label: string) => metric[label] ?? 'MISSING'),
      );
      expect([expr, legends]).toEqual([expr, [...new Set(legends)].filter((legend) => !legend.includes('MISSING'))]);
    }
    for (const { query } of templating.list.slice(1)) {
      const [, series = '', label = ''] = /^label_values\((.*), (\w+)\)$/.exec(query) ?? [];
      expect(at(await prometheus.until(chosen(series)), 0).metric).toHaveProperty(label);
    }
  });

  it('has series for every selector of every alert', async () => {
    const selectors = chartRules().flatMap(({ expr }) => expr.match(/\b(?!kube_)\w+\{.*?\}/g) ?? []);
    expect(selectors.length).toBeGreaterThan(20);
    await send('PUT /limit?prefix=limited/', { maxKeys: 10 });
    for (const selector of selectors) {
      await prometheus.until(selector);
    }
  });

  it('alerts on leader changes, a reloaded certificate, a blocked process and missing backups', async () => {
    await fired('LeaderChangesOften', () => send('POST /cluster/leader', {}));
    expect(await fired('CertificateExpiring')).toMatchObject([{ kind: 'leaf' }]);
    await fired('BackupMissing');
    await fired('EventLoopBlocked', async () => {
      at(cluster.nodes, 2).signal('SIGSTOP');
      // The alert needs 500 ms, and an idle node can miss 250 ms of a suspension.
      await sleep(800);
      at(cluster.nodes, 2).signal('SIGCONT');
    });
  });

  it('alerts on a dead leader, which its successor has never heard from', async () => {
    const dead = await leader();
    await dead.stop('SIGKILL');
    await fired('NodeMissing');
    await fired('NoFailureTolerated');
    expect(await fired('MemberSilent')).toContainEqual(expect.objectContaining({ peer: dead.id }));
  });

  it('alerts when all nodes are down, and when one returns without a quorum, disk space or its issuer', async () => {
    await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
    await fired('Down');
    issuer.isDown = true;
    at(cluster.nodes, 0).start('--storage-reserve-bytes', String(2 ** 50));
    await fired('NoLeader');
    expect(await fired('StorageFull')).toMatchObject([{ pod: 'node01' }]);
    expect(await fired('IssuerKeysMissing')).toMatchObject([{ pod: 'node01', issuer: 'sso' }]);
    expect(prometheus.ruleErrors).toEqual([]);
  });
});
