import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { RaftdbClient } from 'raftdb-client';
import { at } from '../../../src/lib/assert.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { blocksOf } from '../../support/documented-commands.js';
import { until } from '../../support/eventually.js';
import { freePorts } from '../../support/ports.js';
import { endOf, startIn, withServer } from '../../support/raftctl.js';
import { describeWithPrometheus, Prometheus } from './prometheus.js';

const secret = 's'.repeat(32);
const stops: (() => unknown)[] = [];

afterAll(async () => {
  for (const stop of stops.reverse()) {
    await stop();
  }
});

async function start() {
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-discovery-'));
  stops.push(() => {
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'root'), secret);
  const cluster = await ProcessCluster.start(1, ['--root-token-file', join(folder, 'root')]);
  stops.push(() => cluster.destroy());
  const node = cluster.node('node01');
  const raftctl = (words: string) =>
    endOf(startIn(folder, words.split(' '), { RAFTDB_ENDPOINTS: node.url, RAFTDB_TOKEN: secret }));
  await raftctl('token require yes');
  writeFileSync(join(folder, 'raftdb.token'), (await raftctl('token create prometheus --read services/')).out);
  const job = at(blocksOf('docs/guides/other-programs.md', { language: 'yaml' }), 0)
    .replace('http://localhost:8091', node.url)
    .replace('10s', '1s');
  writeFileSync(join(folder, 'prometheus.yml'), `global: { scrape_interval: 1s }\n${job}`);
  const prometheus = new Prometheus(`127.0.0.1:${at(await freePorts(1), 0)}`, folder);
  stops.push(() => prometheus.stop());
  const store = new RaftdbClient({ endpoints: node.url, token: `root.${secret}` });
  stops.push(() => store.close());
  return { node, raftctl, prometheus, store };
}

describeWithPrometheus('discovery by Prometheus', () => {
  it('follows the registry with a token, as the guide configures it', async () => {
    const { node, raftctl, prometheus, store } = await start();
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
