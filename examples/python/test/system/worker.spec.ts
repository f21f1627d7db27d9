import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../../../test/support/cluster/node-process.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';

const script = fileURLToPath(new URL('../../worker.py', import.meta.url));
const workers: Worker[] = [];
let cluster: ProcessCluster;
let node: NodeProcess;

class Worker {
  readonly child: ChildProcessWithoutNullStreams;
  output = '';

  constructor(ttl: string) {
    this.child = spawn('python3', ['-I', '-S', script, node.url, ttl], { env: { ...process.env, no_proxy: '*' } });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.on('data', (chunk: Buffer) => (this.output += chunk.toString()));
    }
    this.child.on('close', (status) => (this.output += `exit ${String(status)}\n`));
    workers.push(this);
  }

  says(text: string): Promise<void> {
    return node.until(() => Promise.resolve(this.output.includes(text)), `followed by a worker that prints ${text}`);
  }

  /** The path of its lease, once it holds the lock. */
  async lease(): Promise<string> {
    await this.says('\n');
    expect(this.output).toMatch(/^acquired/);
    return `/lease/${/lease (\w+)/.exec(this.output)?.[1] ?? ''}`;
  }

  async expectLockLost(): Promise<void> {
    await this.says('exit');
    expect(this.output).toMatch(/^acquired.*\nstopped: LOCK_LOST.*\nexit 1\n$/);
  }
}

async function put(path: string): Promise<void> {
  expect(await node.json(`/key/${path}`, { method: 'PUT', body: '"grüß"' })).toMatchObject({ status: 200 });
}

describeIf(hasProgram('python3'))('the Python worker', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(1);
    node = cluster.node('node01');
  });

  afterEach(async () => {
    workers.splice(0).forEach(({ child }) => child.kill('SIGKILL'));
    await node.json('/key?prefix=jobs/', { method: 'DELETE' });
    await node.json('/key?prefix=locks/', { method: 'DELETE' });
  });

  afterAll(() => cluster.destroy());

  it('processes old and new jobs for longer than its ttl, and stops when its lease is revoked', async () => {
    await put('jobs/old');
    const worker = new Worker('12s');
    await worker.says('processed "jobs/old"');
    await put('timer?ttl=13s');
    await node.until(async () => (await node.json('/key/timer')).status === 404, 'past the timer');
    await put('jobs/new');
    await worker.says('processed "jobs/new"');
    expect((await node.json('/key/done/jobs/new')).body).toEqual({ 'done/jobs/new': 'GRÜSS' });
    await node.json(await worker.lease(), { method: 'DELETE' });
    await worker.says('LOCK_LOST: The lease could not be renewed.\nexit 1\n');
  });

  it('releases the lock to the next worker on Ctrl+C', async () => {
    const first = new Worker('1h');
    await first.lease();
    const second = new Worker('1h');
    first.child.kill('SIGINT');
    await first.says('exit 130');
    expect(await second.lease()).not.toBe(await first.lease());
  });

  it('cannot write between losing its lease and the next keepalive', async () => {
    const worker = new Worker('1h');
    await node.json(await worker.lease(), { method: 'DELETE' });
    await put('jobs/late');
    await worker.expectLockLost();
    expect(await node.json('/key/done/jobs/late')).toMatchObject({ status: 404 });
  });

  it('stops by its own clock when the node does not respond', async () => {
    const worker = new Worker('10s');
    await worker.lease();
    node.signal('SIGSTOP');
    try {
      await worker.expectLockLost();
    } finally {
      node.signal('SIGCONT');
    }
  });
});

describeIf(hasProgram('python3'))('the Python worker at one request per second', () => {
  afterAll(async () => {
    workers.splice(0).forEach(({ child }) => child.kill('SIGKILL'));
    await cluster.destroy();
  });

  it('backs off, and processes its job', async () => {
    cluster = await ProcessCluster.start(1, ['--client-requests-per-second', '1']);
    node = cluster.node('node01');
    await put('jobs/slow');
    const worker = new Worker('1h');
    await worker.says('processed "jobs/slow"');
    expect(worker.output).not.toContain('stopped');
  });
});
