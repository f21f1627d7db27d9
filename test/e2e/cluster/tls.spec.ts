import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { NodeCluster } from '../../support/cluster/node-cluster.js';
import type { NodePlan } from '../../support/cluster/launched-node.js';
import { at } from '../../../src/shared/lib/assert.js';
import { makeCertificates } from '../../../src/raftd/subcommands/make-certificates.js';
import { freePorts } from '../../support/ports.js';
import { RetryingWriters } from '../../support/cluster/retrying-writers.js';
import { SecureClient } from '../../support/http/secure-client.js';

const readyMs = 60_000;

let folder: string;
let caFile: string;
let cluster: NodeCluster;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-move-'));
  await makeCertificates({ hosts: ['localhost'], folder: join(folder, 'certificates') });
  caFile = join(folder, 'certificates', 'ca.crt');
  const ports = await freePorts(6);
  const http = ports.slice(0, 3).map((port) => `localhost:${port}`);
  const plans = http.map((httpAddr, position): NodePlan => ({
    id: `node${position}`,
    httpAddr,
    raftAddr: `localhost:${at(ports, position + 3)}`,
    joinAddr: null,
    dataDir: join(folder, `node${position}`),
    logFile: join(folder, `node${position}.log`),
    flags: ['-bootstrap-expect', '3', '-join', http.join(',')],
  }));
  cluster = new NodeCluster(plans);
  await cluster.ready(readyMs);
});

afterAll(async () => {
  await cluster.stop(10_000);
  await rm(folder, { recursive: true, force: true });
});

it('a cluster moves to TLS node by node, while clients write', async () => {
  // A client that does not know which of the two a port takes tries both.
  const urls = ['https', 'http'].flatMap((scheme) => cluster.nodes.map((node) => `${scheme}://${node.plan.httpAddr}`));
  const client = new SecureClient(join(folder, 'certificates', 'localhost'));
  const writers = new RetryingWriters(urls, 8, client.put);
  const tls = ['-tls-dir', join(folder, 'certificates', 'localhost')];
  const [{ flags }] = cluster.nodes.map(({ plan }) => plan) as [NodePlan];
  for (const mode of [['-tls-mode', 'accept', '-peer-tls-mode', 'accept'], []]) {
    for (const { plan } of cluster.nodes) {
      const node = cluster.nodes.find((each) => each.plan.id === plan.id);
      await node?.stop(20_000);
      await cluster.restart(plan.id, readyMs, { flags: [...flags, ...tls, ...mode], caFile });
    }
  }
  await writers.stop();
  expect(writers.failed).toEqual([]);
  const { plan } = at(cluster.nodes, 0);
  const found = await client.ask(
    `https://${plan.httpAddr}/key?prefix=writer&countOnly=true&level=consistent&timeout=10s`,
  );
  expect(JSON.parse(found.text)).toMatchObject({ count: writers.acknowledged.length });
  // Without TLS there is no way in any more.
  expect(await client.ask(`http://${plan.httpAddr}/livez`)).toMatchObject({ status: 400 });
});
