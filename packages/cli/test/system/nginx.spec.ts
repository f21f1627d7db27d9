import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { at } from '../../../../src/lib/assert.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { blocksOf } from '../../../../test/support/documented-commands.js';
import { until } from '../../../../test/support/eventually.js';
import { describeWithNginx, nginxProgram } from '../../../../test/support/http/nginx.js';
import { freePorts } from '../../../../test/support/ports.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';

const children: ChildProcess[] = [];
let cluster: ProcessCluster;
let folder: string;
let address: string;

function raftctl(...args: string[]) {
  return startIn(folder, args, { RAFTDB_ENDPOINTS: cluster.nodes.map(({ url }) => url).join() });
}

async function store(site: string): Promise<void> {
  expect(await endOf(raftctl('put', 'web/site.conf', site, '--timeout', '1m'))).toMatchObject({ code: 0 });
}

async function page(): Promise<string> {
  const response = await fetch(`http://${address}`, { headers: { connection: 'close' } }).catch(() => null);
  return (await response?.text()) ?? '';
}

async function publish(color: string): Promise<void> {
  await store(`return 200 ${color};`);
  await until(async () => (await page()) === color, `nginx to serve ${color}`);
}

describeWithNginx('config sync with nginx', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(3);
    folder = mkdtempSync(join(tmpdir(), 'raftctl-nginx-'));
    address = `127.0.0.1:${at(await freePorts(1), 0)}`;
    const guide = at(blocksOf('docs/guides/other-programs.md', { language: 'nginx' }), 0);
    writeFileSync(join(folder, 'nginx.conf'), guide.replace('127.0.0.1:8080', address));
  });

  afterAll(async () => {
    const running = children.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null);
    await Promise.all(running.map((child) => (child.kill('SIGTERM'), once(child, 'exit'))));
    await cluster.destroy();
    rmSync(folder, { recursive: true });
  });

  it('reloads it across changes of the leader, a wrong configuration and an outage', async () => {
    const nginxArgs = ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'];
    const syncArgs = ['config', 'sync', 'web/site.conf', '--out', 'site.conf'];
    await store('return 200 first;');
    await endOf(raftctl(...syncArgs, '--once'));
    children.push(spawn(nginxProgram ?? '', [...nginxArgs, '-g', 'daemon off;'], { stdio: 'ignore' }));
    await until(async () => (await page()) === 'first');
    const sync = raftctl(...syncArgs, '--', nginxProgram ?? '', ...nginxArgs, '-s', 'reload');
    children.push(sync);
    let notes = '';
    sync.stderr.on('data', (chunk: Buffer) => (notes += String(chunk)));
    await publish('blue');

    // Killing every node in turn hits both the leader and the node that serves the watch.
    for (const node of cluster.nodes) {
      await node.stop('SIGKILL');
      await publish(node.id);
      node.start();
      await node.ready();
    }

    await store('no such directive;');
    await until(() => notes.includes('exited with 1. Retrying'));
    expect(await page()).toBe('node03');
    await publish('green');

    await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
    await until(() => notes.includes('No node is responding'));
    expect(readFileSync(join(folder, 'site.conf'), 'utf8')).toBe('return 200 green;');
    cluster.nodes.forEach((node) => {
      node.start();
    });
    await publish('red');
  });
});
