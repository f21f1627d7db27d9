import { readFileSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { askNode } from '../../../support/cluster/ask-node.js';
import { eventually, until } from '../../../support/eventually.js';
import type { ClusterView } from '../../../support/cluster/node-cluster.js';
import { LaunchedNode } from '../../../support/cluster/launched-node.js';
import { freePorts } from '../../../support/ports.js';
import { RetryingWriters } from '../../../support/cluster/retrying-writers.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { swapLink, writeOver } from '../../../support/replace-files.js';
import type { Files } from '../../../support/replace-files.js';
import { SecureClient } from '../../../support/http/secure-client.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const timeoutMs = 60_000;
const untrusted = 'its certificate is not signed by a CA that this node trusts';
const hosts = ['node0', 'node1', 'node2', 'node3', 'client'];

type View = ClusterView & { readonly revision: number };

let folder: string;
let ports: readonly number[];
let nodes: LaunchedNode[] = [];
let client: SecureClient;

beforeAll(async () => {
  folder = temporaryFolder();
  ports = await freePorts(8);
  for (const authority of ['first', 'second']) {
    await makeCertificates({ hosts, folder: join(folder, authority) });
  }
  await Promise.all(hosts.map(async (host) => replace(host, await made('first', host))));
  client = new SecureClient(join(folder, 'client'));
  nodes = await Promise.all([0, 1, 2].map((place) => start(place)));
  await Promise.all(nodes.map(ready));
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.stop(10_000)));
});

it('all certificates and their authority are replaced while clients write, and a node that was away comes back', async () => {
  const [first, second, away] = nodes as [LaunchedNode, LaunchedNode, LaunchedNode];
  // The node that leaves must have heard of both other members.
  await until(async () => (await levelViews()) !== null, 'the nodes are level');
  await away.stop(20_000);
  const further = await start(3);
  nodes = [first, second, away, further];
  await ready(further);

  const before = (await view(first)).revision;
  const present = [first, second, further];
  const writers = new RetryingWriters(present.map(urlOf), 4, client.put);
  const [former, next] = [await authorityOf('first'), await authorityOf('second')];
  for (const [pair, ca, line] of [
    ['first', former + next, /ca\.crt is renewed for (clients|members): it has 2 certificates/],
    ['second', former + next, /tls\.crt is renewed for (clients|members): /],
    ['second', next, /ca\.crt is renewed for (clients|members): it has 1 certificate\b/],
  ] as const) {
    for (const host of ['client', ...present.map(({ plan }) => plan.id)]) {
      await replace(host, { ...(await made(pair, host)), 'ca.crt': ca });
    }
    // Each of the two ports says it.
    await until(() => present.every((node) => linesWith(node, line).length === 2), String(line));
    await writers.successes(20);
  }
  await expectRefusal(first, { ...(await made('first', 'client')), 'ca.crt': next });

  const late = new LaunchedNode(away.plan);
  nodes = [first, second, late, further];
  const reason = `is down: ${untrusted}`;
  await until(() => linesWith(late, reason).length === 2, reason);
  await replace(late.plan.id, await made('second', late.plan.id));
  await ready(late);
  await writers.stop();

  // One for each member that it knew, however often it has dialled them.
  expect(linesWith(late, reason)).toHaveLength(2);
  expect(writers.failed).toEqual([]);
  const views = await eventually(levelViews, { timeoutMs, failure: () => 'the nodes are not level' });
  expect(new Set(views.map(({ checksum }) => checksum)).size).toBe(1);
  expect(views.map(({ revision }) => revision)).toEqual(nodes.map(() => before + writers.acknowledged.length));
});

async function start(place: number): Promise<LaunchedNode> {
  const [id, dataDir] = [`node${place}`, join(folder, `data${place}`)];
  await mkdir(dataDir);
  const files = join(folder, id);
  return new LaunchedNode({
    ...{ id, dataDir, logFile: join(folder, `${id}.log`), caFile: join(folder, 'client', 'ca.crt') },
    httpAddr: `localhost:${at(ports, place)}`,
    raftAddr: `localhost:${at(ports, place + 4)}`,
    joinAddr: place === 0 ? null : `localhost:${at(ports, 0)}`,
    flags: ['-tls-dir', files, '-tls-client-ca', join(files, 'ca.crt')],
  });
}

/** The files of a node are replaced in either way. */
function replace(host: string, files: Files): Promise<void> {
  return (['node1', 'node2'].includes(host) ? swapLink : writeOver)(join(folder, host), files);
}

/** What `raftd certs` has made for a host. */
async function made(authority: string, host: string): Promise<Files> {
  const read = (name: string): Promise<string> => readFile(join(folder, authority, host, name), 'utf8');
  return { 'tls.crt': await read('tls.crt'), 'tls.key': await read('tls.key'), 'ca.crt': await read('ca.crt') };
}

function authorityOf(authority: string): Promise<string> {
  return readFile(join(folder, authority, 'ca.crt'), 'utf8');
}

function urlOf({ plan }: LaunchedNode): string {
  return `https://${plan.httpAddr}`;
}

async function view(node: LaunchedNode): Promise<View> {
  return JSON.parse((await client.ask(`${urlOf(node)}/cluster`)).text) as View;
}

async function ready({ plan }: LaunchedNode): Promise<void> {
  await until(async () => (await askNode(plan, '/readyz'))?.status === 200, `${plan.id} is ready`);
}

/** What all nodes say of themselves once they have applied the same entries. */
async function levelViews(): Promise<View[] | null> {
  const views = await Promise.all(nodes.map(view));
  return new Set(views.map(({ appliedIndex }) => appliedIndex)).size === 1 ? views : null;
}

/** Lines with that text in the log of a node. */
function linesWith({ plan }: LaunchedNode, text: string | RegExp): string[] {
  return readFileSync(plan.logFile, 'utf8')
    .split('\n')
    .filter((line) => (typeof text === 'string' ? line.includes(text) : text.test(line)));
}

/** Neither port takes a connection with these files. */
async function expectRefusal(node: LaunchedNode, files: Files): Promise<void> {
  await writeOver(join(folder, 'stranger'), files);
  const stranger = new SecureClient(join(folder, 'stranger'));
  expect(await stranger.ask(`${urlOf(node)}/key`)).toMatchObject({ status: 401 });
  await expect(stranger.ask(`https://${node.plan.raftAddr}`)).rejects.toThrow();
  await until(() => linesWith(node, `was refused: TLS failed: ${untrusted}`).length === 1, 'the peer port says it');
}
