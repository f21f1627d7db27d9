import { afterEach, expect, it } from '@jest/globals';
import { metricOf } from '../../../scripts/bench/systems/raftdb.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { itWith } from '../../support/optional.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { exchange } from '../../support/http/raw-http.js';

let cluster: ProcessCluster;
let node: NodeProcess;

afterEach(() => cluster.destroy());

it('a reader that stalls misses lines, learns how many, and delays no shutdown', async () => {
  await start();
  node.setReading(false);
  await flood(4500);
  node.signal('SIGUSR1');
  expect(await put()).toBe(200);
  node.setReading(true);
  await node.says('number of missing lines');
  // Other lines have room while those of requests are dropped.
  await node.says('SIGUSR1 is ignored');
  const dropped = await metricOf(node.url, 'raftdb_log_lines_dropped_total');
  await node.says('GET /metrics');
  expect(node.output).toContain(`number of missing lines: ${dropped}"`);
  expect((node.output.match(/GET \/livez|PUT \/key/g)?.length ?? 0) + dropped).toBe(4501);
  node.setReading(false);
  await flood(1000);
  expect(await node.stop('SIGTERM')).toBe(0);
});

it('a reader that has gone costs no request, and its lines are counted', async () => {
  await start();
  node.stopReading();
  await flood(500);
  await node.until(async () => (await metricOf(node.url, 'raftdb_log_lines_dropped_total')) >= 500, 'counting');
  expect(await put()).toBe(200);
  expect(await node.stop('SIGTERM')).toBe(0);
});

it('a watch that a shutdown ends has its line', async () => {
  await start();
  const watch = await fetch(`${node.url}/watch?prefix=a`);
  await Promise.all([watch.text(), node.stop('SIGTERM')]);
  await node.says('"stopped"');
  expect(node.output).toContain('GET /watch 200');
});

itWith('script')('a terminal that stalls costs no request', async () => {
  await start(['bash', '-c', 'exec script -qec "exec ${*@Q}" /dev/null', 'bash']);
  node.setReading(false);
  try {
    await flood(1000);
    expect(await put()).toBe(200);
  } finally {
    node.setReading(true);
    await node.stop('SIGTERM');
  }
});

async function start(launcher: readonly string[] = []): Promise<void> {
  cluster = await ProcessCluster.start(1, ['--log-requests', 'all'], { launcher: () => launcher, isPiped: true });
  node = cluster.node('node01');
}

async function put(): Promise<number> {
  return (await node.json('/key/a', { method: 'PUT', body: '1' })).status;
}

/** Sends requests whose lines have about 1 KiB, 500 on a connection. */
async function flood(count: number): Promise<void> {
  const head = `GET /livez HTTP/1.1\r\nhost: localhost\r\nx-request-id: ${'"'.repeat(128)}\r\n`;
  for (let sent = 0; sent < count; sent += 500) {
    const port = Number(new URL(node.url).port);
    const { text } = await exchange(port, `${head}\r\n`.repeat(499), `${head}connection: close\r\n\r\n`);
    expect(text.match(/HTTP\/1\.1 200/g)).toHaveLength(500);
  }
}
