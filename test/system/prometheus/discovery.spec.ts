import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { RaftdbClient } from 'raftdb-client';
import { at } from '../../../src/shared/lib/assert.js';
import { issueCertificate, makeAuthority } from '../../../src/platform/tls/issue-certificates.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { blocksOf, commandsOf } from '../../support/documented-commands.js';
import { until } from '../../support/eventually.js';
import { freePorts } from '../../support/ports.js';
import { endOf, startIn, withServer } from '../../support/raftctl.js';
import { describeWithPrometheus, Prometheus } from './prometheus.js';

const monitoring = 'docs/operations/observability.md';
const secret = 's'.repeat(32);
const stops: (() => unknown)[] = [];

afterAll(async () => {
  for (const stop of stops.reverse()) {
    await stop();
  }
});

/** A node with TLS and tokens, and a Prometheus whose configuration names it in place of `host-01`. */
async function start(configuration: string) {
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-discovery-'));
  stops.push(() => {
    rmSync(folder, { recursive: true });
  });
  const validity = { notBefore: new Date(Date.now() - 80 * 86_400_000), notAfter: new Date(Date.now() + 86_400_000) };
  const authority = await makeAuthority('test', validity);
  const { cert, key } = await issueCertificate(authority, ['127.0.0.1'], validity);
  const files = { root: secret, 'ca.crt': authority.cert, 'tls.crt': cert, 'tls.key': key };
  Object.entries(files).forEach(([name, text]) => {
    writeFileSync(join(folder, name), text);
  });
  const tls = ['--tls-dir', folder, '--tls-mode', 'accept'];
  const cluster = await ProcessCluster.start(1, [...tls, '--root-token-file', join(folder, 'root'), '--metrics-open']);
  stops.push(() => cluster.destroy());
  const node = cluster.node('node01');
  const raftctl = (words: string) =>
    endOf(startIn(folder, words.split(' '), { RAFTDB_ENDPOINTS: node.url, RAFTDB_TOKEN: secret }));
  await raftctl('token require yes');
  writeFileSync(join(folder, 'raftdb.token'), (await raftctl('token create prometheus --read services/')).out);
  const makeRules = at(commandsOf(monitoring, 'On machines'), 0)
    .replace(/^helm/, process.env.HELM ?? 'helm')
    .replace('> ', `> ${folder}/`);
  execFileSync('sh', ['-c', makeRules]);
  const job = configuration.replace('host-01:8091', node.addresses.http).replace('10s', '1s');
  writeFileSync(join(folder, 'prometheus.yml'), `global: { scrape_interval: 1s, evaluation_interval: 1s }\n${job}`);
  const prometheus = new Prometheus(`127.0.0.1:${at(await freePorts(1), 0)}`, folder);
  stops.push(() => prometheus.stop());
  const store = new RaftdbClient({ endpoints: node.url, token: `root.${secret}` });
  stops.push(() => store.close());
  return { node, raftctl, prometheus, store };
}

describeWithPrometheus('Prometheus, configured as in the manual,', () => {
  it('scrapes a node with the labels that the alerts of the chart select', async () => {
    const job = at(blocksOf(monitoring, { language: 'yaml', heading: 'On machines' }), 0).replace(
      /, 'host-0[23]:8091'/g,
      '',
    );
    const { node, prometheus } = await start(job);
    await prometheus.until('ALERTS{alertname="RaftdbCertificateExpiring"}');
    expect(await prometheus.until('raftdb_info')).toMatchObject([{ metric: { pod: node.addresses.http } }]);
  });

  it('follows the registry with a token', async () => {
    const { node, raftctl, prometheus, store } = await start(
      at(blocksOf('docs/guides/other-programs.md', { language: 'yaml' }), 1),
    );
    const scraped = async (): Promise<string[]> => (await prometheus.targets()).map(({ scrapeUrl }) => scrapeUrl);
    expect((await node.json('/discovery/prometheus?service=services/shop')).status).toBe(401);
    await withServer(
      (_request, response) => response.setHeader('content-type', 'text/plain').end('orders_total 7\n'),
      async (address) => {
        const registration = await store.register('services/shop', { url: `http://${address}/api` }, { ttl: '1h' });
        await raftctl('put services/shop/note unreachable');
        expect(await prometheus.until('orders_total')).toMatchObject([{ metric: { job: 'shop', instance: address } }]);
        await registration.deregister();
        await until(async () => (await scraped()).length === 0);

        await raftctl(`put services/shop/worker-1 ${address} --ttl 1h`);
        await until(async () => (await scraped()).length === 1);
        await node.stop('SIGKILL');
        // Discovery has failed several times by the time that a later scrape succeeds.
        await prometheus.until(`timestamp(orders_total) > ${Date.now() / 1000 + 7}`);
        expect(await scraped()).toEqual([`http://${address}/metrics`]);
      },
    );
  });
});
