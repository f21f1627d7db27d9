import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../../../test/support/cluster/node-process.js';
import { patientRequests, ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { blocksOf } from '../../../../test/support/documented-commands.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { killPrograms, Python, startProxy } from '../support/programs.js';

let cluster: ProcessCluster;
let node: NodeProcess;
let proxy: Awaited<ReturnType<typeof startProxy>>;

class Worker extends Python {
  constructor(ttl: string) {
    super('worker.py', proxy.url, ttl);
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
    cluster = await ProcessCluster.start(1, patientRequests);
    node = cluster.node('node01');
  });

  beforeEach(async () => {
    await node.json('/key?prefix=python/', { method: 'DELETE' });
    proxy = await startProxy('--endpoints', node.url);
  });

  afterEach(killPrograms);

  afterAll(() => cluster.destroy());

  it('processes only its own tasks for longer than its ttl, and stops when its lease is revoked', async () => {
    await put('jobs/report/job');
    await put('python/inbox/old');
    const worker = new Worker('12s');
    await worker.says('processed "python/inbox/old" as number 1');
    await outlast('13s');
    await put('python/inbox/new%20%3F');
    await worker.says('processed "python/inbox/new ?" as number 2');
    expect((await node.json('/key/python/done/new%20%3F')).body).toEqual({ 'python/done/new ?': 'GRÜSS' });
    expect(await node.json('/key/jobs/report/job')).toMatchObject({ status: 200 });
    await node.json(await worker.lease(), { method: 'DELETE' });
    await worker.says('LOCK_LOST: The lock could not be renewed.\nexit 1\n');
  });

  it('runs the lock of the guide', async () => {
    const blocks = blocksOf('docs/guides/other-languages.md', { language: 'python' });
    const use = blocks.filter((block) => block.startsWith('store =')).join('\n');
    await new Python('-c', `from raftdb import *\n${use.replace('Store()', `Store("${proxy.url}")`)}`).says('exit 0');
    expect((await node.json('/key/reports/last')).body).toEqual({ 'reports/last': 1 });
    expect(await node.json('/lock/locks/report')).toMatchObject({ status: 404 });
  });

  it('can use a lock after a wait that is much longer than its ttl', async () => {
    const program = `
import time, raftdb
class SlowStore(raftdb.Store):
    def send(self, *arguments, **query):
        if "wait" in query:
            time.monotonic = lambda now=time.monotonic: now() + 590
        return super().send(*arguments, **query)
with raftdb.Lock(SlowStore("${proxy.url}"), "python/lock") as lock:
    lock.check()`;
    const python = new Python('-c', program);
    await python.says('exit');
    expect(python.output).toBe('exit 0\n');
  });

  it('releases the lock to the next worker on Ctrl-C', async () => {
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
    await put('python/inbox/late');
    await worker.expectLockLost();
    expect(await node.json('/key/python/done/late')).toMatchObject({ status: 404 });
  });

  it.each([false, true])("stops when the holder's key is deleted (another client acquires: %s)", async (isTaken) => {
    const worker = new Worker('12s');
    await worker.lease();
    await node.json('/key?prefix=python/lock/', { method: 'DELETE' });
    if (isTaken) {
      await node.json('/lock/python/lock', { method: 'POST', body: '{"ttl": "1h"}' });
    }
    await worker.expectLockLost();
  });

  it('stops by its own clock when the node does not respond', async () => {
    const worker = new Worker('10s');
    await put('python/inbox/first');
    await worker.says('processed');
    node.signal('SIGSTOP');
    try {
      await worker.says('stopped: LOCK_LOST');
    } finally {
      node.signal('SIGCONT');
    }
  });

  it('loses its lock while it is frozen, although its proxy runs', async () => {
    const worker = new Worker('6s');
    await worker.lease();
    worker.child.kill('SIGSTOP');
    await new Worker('1h').lease();
    worker.child.kill('SIGCONT');
    await worker.expectLockLost();
  });

  it('stops when its proxy crashes, and its lock expires', async () => {
    const worker = new Worker('6s');
    await worker.lease();
    proxy.child.kill('SIGKILL');
    await worker.says('exit 1');
    expect(worker.output).toMatch(/^acquired.*\nstopped: .*\nexit 1\n$/);
    await node.until(async () => (await node.json('/lock/python/lock')).status === 404, 'without a holder');
  });
});
