import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { request as httpRequest } from 'node:http';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../../../test/support/cluster/node-process.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { at } from '../../../../src/lib/assert.js';
import { withServer } from '../../../../test/support/raftctl.js';

const script = fileURLToPath(new URL('../../worker.py', import.meta.url));
const workers: Worker[] = [];
let cluster: ProcessCluster;
let node: NodeProcess;

class Worker {
  readonly child: ChildProcessWithoutNullStreams;
  /** Without the reports of retries, which a busy machine causes too. */
  output = '';

  constructor(ttl: string, urls = [node.url]) {
    this.child = spawn('python3', ['-I', '-S', script, urls.join(), ttl], { env: { ...process.env, no_proxy: '*' } });
    for (const input of [this.child.stdout, this.child.stderr]) {
      createInterface({ input }).on('line', (line) => (this.output += line.startsWith('retrying') ? '' : `${line}\n`));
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

/** Waits by the clock that expires leases. */
async function outlast(ttl: string): Promise<void> {
  await put(`timer?ttl=${ttl}`);
  await node.until(async () => (await node.json('/key/timer')).status === 404, 'past the timer');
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
    await outlast('13s');
    await put('jobs/new');
    await worker.says('processed "jobs/new"');
    expect((await node.json('/key/done/jobs/new')).body).toEqual({ 'done/jobs/new': 'GRÜSS' });
    await node.json(await worker.lease(), { method: 'DELETE' });
    await worker.says('LOCK_LOST: The lock could not be renewed.\nexit 1\n');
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

  it.each([false, true])("stops when the holder's key is deleted (another client acquires: %s)", async (isTaken) => {
    const worker = new Worker('12s');
    await worker.lease();
    await node.json('/key?prefix=locks/', { method: 'DELETE' });
    if (isTaken) {
      await node.json('/lock/locks/worker', { method: 'POST', body: '{"ttl": "1h"}' });
    }
    await worker.expectLockLost();
  });

  it.each(['/lock/', '/txn'])('learns the result of %s after its response is lost', async (path) => {
    let isLost = false;
    const forward = (request: IncomingMessage, response: ServerResponse): void => {
      const { url = '', method, headers } = request;
      const upstream = httpRequest(node.url + url, { method, headers }, (result) => {
        if (!isLost && url.startsWith(path)) {
          isLost = true;
          result.resume();
          response.destroy();
        } else {
          result.pipe(response.writeHead(result.statusCode ?? 502, result.headers));
        }
      });
      request.pipe(upstream).on('error', () => response.destroy());
    };
    await put('jobs/once');
    await withServer(forward, (proxy) => new Worker('1h', [`http://${proxy}`]).says('processed "jobs/once"'));
    expect(isLost).toBe(true);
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

describeIf(hasProgram('python3'))('the Python worker in its own cluster', () => {
  afterEach(async () => {
    workers.splice(0).forEach(({ child }) => child.kill('SIGKILL'));
    await cluster.destroy();
  });

  it.each(['SIGKILL', 'SIGSTOP'] as const)(
    'keeps its lock, or keeps waiting, after %s of the leader',
    async (signal) => {
      cluster = await ProcessCluster.start(3);
      const { leader, followers } = await cluster.roles(cluster.node('node01'));
      node = at(followers, 0);
      const urls = [leader, ...followers].map(({ url }) => url);
      const holder = new Worker('20s', urls);
      await holder.lease();
      const waiter = new Worker('20s', urls);
      await outlast('1s');
      leader.signal(signal);
      await node.until(
        async () => ![null, leader.id].includes((await cluster.view(node)).leaderId),
        'under a new leader',
      );
      await outlast('21s');
      await put('jobs/after');
      await holder.says('processed "jobs/after"');
      expect(waiter.output).toBe('');
      holder.child.kill('SIGINT');
      await waiter.lease();
    },
  );

  it('backs off at one request per second, and processes its job', async () => {
    cluster = await ProcessCluster.start(1, ['--client-requests-per-second', '1']);
    node = cluster.node('node01');
    await put('jobs/slow');
    const worker = new Worker('1h');
    await worker.says('processed "jobs/slow"');
    expect(worker.output).not.toContain('stopped');
  });
});
