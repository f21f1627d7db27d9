import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { at } from '../../../../src/shared/lib/assert.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { blocksOf, commandsOf } from '../../../../test/support/documented-commands.js';
import { until } from '../../../../test/support/eventually.js';
import { describeWithNginx, nginxProgram } from '../../../../test/support/http/nginx.js';
import { freePorts } from '../../../../test/support/ports.js';
import { endOf, program } from '../../../../test/support/raftctl.js';

const guide = 'docs/guides/other-programs.md';
const [setUp = '', follow = '', change = '', typo = '', stop = ''] = commandsOf(guide, 'Keep a file current');
const children: ChildProcess[] = [];
let cluster: ProcessCluster;
let folder: string;
let address: string;

function start(script: string) {
  const env = {
    PATH: `${folder}:${dirname(nginxProgram ?? '')}:${process.env.PATH}`,
    HOME: folder,
    RAFTDB_ENDPOINTS: cluster.nodes.map(({ url }) => url).join(),
    RAFTDB_TIMEOUT: '1m',
  };
  return spawn('sh', ['-ec', script], { cwd: folder, env });
}

async function run(script: string): Promise<void> {
  expect(await endOf(start(script))).toMatchObject({ code: 0 });
}

async function stopNginx(): Promise<void> {
  await run(stop);
  await until(() => !existsSync(join(folder, 'nginx.pid')), 'nginx to stop');
}

async function page(): Promise<string> {
  const response = await fetch(`http://${address}`, { headers: { connection: 'close' } }).catch(() => null);
  return (await response?.text())?.trim() ?? '';
}

async function publish(color: string): Promise<void> {
  await run(change.replace('green', color));
  await until(async () => (await page()) === color, `nginx to serve ${color}`);
}

describeWithNginx('config sync with nginx', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(3);
    folder = mkdtempSync(join(tmpdir(), 'raftctl-nginx-'));
    address = `127.0.0.1:${at(await freePorts(1), 0)}`;
    writeFileSync(
      join(folder, 'source.conf'),
      at(blocksOf(guide, { language: 'nginx' }), 0).replace('127.0.0.1:8080', address),
    );
    writeFileSync(join(folder, 'raftctl'), `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"`, { mode: 0o700 });
  });

  afterEach(async () => {
    const running = children.filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null);
    await Promise.all(running.map((child) => (child.kill('SIGTERM'), once(child, 'exit'))));
    // After a failure, nginx.conf may be too broken to stop nginx with.
    await endOf(start(stop.replace('nginx.conf', 'source.conf')));
  });

  afterAll(async () => {
    await cluster.destroy();
    rmSync(folder, { recursive: true });
  });

  it('checks an included file with the script of the sidecar example', async () => {
    const example = readFileSync('examples/kubernetes/nginx.yaml', 'utf8').replace(/\/(?:run|etc)\/web/g, folder);
    const { data } = at(parseAllDocuments(example), 1).toJS() as { data: Record<string, string> };
    for (const [name, text] of Object.entries(data)) {
      writeFileSync(join(folder, name), text);
    }
    const sync = "raftctl config sync site --out site.conf --once --check 'sh check.sh'";
    await run(`raftctl put site 'server { listen ${address}; }'; ${sync}`);
    expect(await endOf(start(`raftctl put site 'sever {}'; ${sync}`))).toMatchObject({
      code: 4,
      errors: expect.stringContaining('unknown directive "sever"'),
    });
  });

  it('follows the guide across changes of the leader, a typo, a restart and an outage', async () => {
    await run(setUp);
    await until(async () => (await page()) === 'blue');
    const sync = start(`exec ${follow}`);
    children.push(sync);
    let notes = '';
    sync.stderr.on('data', (chunk: Buffer) => (notes += String(chunk)));
    await publish('green');

    // Killing every node in turn hits both the leader and the node that serves the watch.
    for (const node of cluster.nodes) {
      await node.stop('SIGKILL');
      await publish(node.id);
      node.start();
      await node.ready();
    }

    await run(typo);
    await until(() => notes.includes('failed the check'));
    expect(notes).toContain('unknown directive "retrun"');
    await stopNginx();
    await run(setUp.slice(setUp.lastIndexOf('\n')));
    expect(await page()).toBe('node03');
    await publish('green');

    await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
    await until(() => notes.includes('No node is responding'));
    expect(readFileSync(join(folder, 'nginx.conf'), 'utf8')).toContain('green');
    cluster.nodes.forEach((node) => {
      node.start();
    });
    await publish('red');
  });
});
