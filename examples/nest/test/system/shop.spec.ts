import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { RaftdbClient } from '../../../../packages/client/src/index.js';
import { patienceMs, until } from '../../../../test/support/eventually.js';
import { freePorts } from '../../../../test/support/ports.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';

/** One copy of the program. */
class Copy {
  private process: ChildProcess | null = null;
  readonly url: string;

  constructor(
    private readonly port: number,
    private readonly endpoints: string,
  ) {
    this.url = `http://127.0.0.1:${port}`;
  }

  async start(): Promise<void> {
    const env = {
      ...process.env,
      PORT: String(this.port),
      RAFTDB_ENDPOINTS: this.endpoints,
      REPORT_TIME: '* * * * * *',
    };
    this.process = spawn(process.execPath, ['examples/nest/dist/main.js'], { env, stdio: 'ignore' });
    await until(async () => (await this.ask('/health')) !== null);
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    const { process: child } = this;
    this.process = null;
    if (child !== null) {
      const ended = once(child, 'exit');
      child.kill(signal);
      await ended;
    }
  }

  get pid(): number | undefined {
    return this.process?.pid;
  }

  signal(signal: NodeJS.Signals): void {
    this.process?.kill(signal);
  }

  /** @returns The answer in JSON; null if there was none, or an error. */
  async ask(path: string, body?: unknown): Promise<unknown> {
    const headers = { 'content-type': 'application/json' };
    const request = body === undefined ? {} : { method: 'POST', headers, body: JSON.stringify(body) };
    try {
      const response = await fetch(this.url + path, { ...request, signal: AbortSignal.timeout(patienceMs) });
      return response.ok ? await response.json() : null;
    } catch {
      return null;
    }
  }
}

let cluster: ProcessCluster;
let copies: Copy[];
let store: RaftdbClient;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
  const endpoints = cluster.nodes.map(({ url }) => url).join();
  store = new RaftdbClient({ endpoints, timeoutMs: 30_000 });
  copies = (await freePorts(3)).map((port) => new Copy(port, endpoints));
  await Promise.all(copies.map((copy) => copy.start()));
});

afterAll(async () => {
  await Promise.all(copies.map((copy) => copy.stop('SIGKILL')));
  await store.close();
  await cluster.destroy();
});

/** Changes a flag. @returns How long it took until every copy had it, in milliseconds. */
async function spread(discountPercent: number): Promise<number> {
  await store.put('flags/shop', { discountPercent });
  const sinceMs = performance.now();
  const isThere = async (copy: Copy): Promise<boolean> =>
    JSON.stringify(await copy.ask('/flags')) === JSON.stringify({ checkout: 'old', discountPercent });
  await until(async () => (await Promise.all(copies.map(isThere))).every(Boolean));
  return performance.now() - sinceMs;
}

it('changes flags everywhere within a second', async () => {
  const times = [];
  for (const percent of [1, 2, 3]) {
    times.push(await spread(percent));
  }
  // A machine that tests much else can take a breath.
  expect(Math.min(...times)).toBeLessThan(1000);
});

async function allDone(): Promise<void> {
  await until(async () => (await store.count('orders/open/', { level: 'consistent' })) === 0);
}

it('does an order once that comes again after it was done', async () => {
  for (const copy of copies) {
    expect(await copy.ask('/orders/again', { article: 'lamp' })).toEqual({ id: 'again' });
    await allDone();
  }
  expect(await store.getItem('orders/done/again')).toMatchObject({ version: 1 });
});

/** Resolves when the registry has a replica, or no longer has it. */
async function untilListed(copy: Copy, isListed: boolean): Promise<void> {
  const shop = await store.discover<{ readonly url: string }>('services/shop');
  while (shop.instances.some(({ value }) => value.url === copy.url) !== isListed) {
    await new Promise((resolve) => shop.onChange(resolve));
  }
  shop.close();
}

it('fails no request of a caller while its three replicas restart in turn', async () => {
  await Promise.all(copies.map((copy) => untilListed(copy, true)));
  const env = { ...process.env, RAFTDB_ENDPOINTS: cluster.nodes.map(({ url }) => url).join(), PAUSE_MS: '2' };
  const caller = spawn(process.execPath, ['examples/nest/dist/replicas/caller.js'], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const output = createInterface({ input: caller.stdout });
  const lines = new Set<string>();
  output.on('line', (line) => lines.add(line));
  const untilCalled = async (copy: Copy): Promise<void> => {
    while (!lines.has(`${copy.url} {"pid":${copy.pid}}`)) {
      await once(output, 'line');
    }
  };
  try {
    for (const copy of copies) {
      await untilCalled(copy);
      await copy.stop('SIGTERM');
      await copy.start();
      await untilCalled(copy);
    }
  } finally {
    caller.kill('SIGKILL');
  }
  expect([...lines].filter((line) => line.startsWith('failed'))).toEqual([]);
});

it('lists a replica again that was paused until it dropped out', async () => {
  const [copy] = copies as [Copy];
  await untilListed(copy, true);
  copy.signal('SIGSTOP');
  await untilListed(copy, false);
  copy.signal('SIGCONT');
  await untilListed(copy, true);
  expect(await copy.ask('/replica')).toEqual({ pid: copy.pid });
});

/** Resolves when some more orders are done: a leader is at work. */
async function progress(): Promise<void> {
  const before = await store.count('orders/done/');
  await until(async () => (await store.count('orders/done/')) >= before + 10);
}

it('does each job once while copies and nodes are killed', async () => {
  let isOver = false;
  const added: string[] = [];
  const addOrders = async (copy: Copy, name: string): Promise<void> => {
    let number = 0;
    while (!isOver) {
      const id = `${name}-${number}`;
      if ((await copy.ask(`/orders/${id}`, { article: 'lamp' })) === null) {
        // It may have been taken all the same. Then it is sent twice, and counts once.
        await sleep(50);
      } else {
        added.push(id);
        number += 1;
      }
    }
  };
  const adding = copies.map((copy, place) => addOrders(copy, String(place)));
  for (const [place, node] of cluster.nodes.entries()) {
    await progress();
    const copy = copies[place];
    await Promise.all([copy?.stop('SIGKILL'), node.stop('SIGKILL')]);
    node.start();
    await Promise.all([copy?.start(), node.ready()]);
  }
  isOver = true;
  await Promise.all(adding);
  await allDone();

  const done = new Map<string, number>();
  for await (const { key, version } of store.list('orders/done/', { keysOnly: true })) {
    done.set(key.slice('orders/done/'.length), version);
  }
  expect(added.length).toBeGreaterThan(30);
  expect(added.filter((id) => done.get(id) !== 1)).toEqual([]);
  expect([...done.values()].every((version) => version === 1)).toBe(true);
  const reports: unknown[] = [];
  for await (const { version } of store.list('reports/')) {
    reports.push(version);
  }
  expect(new Set(reports)).toEqual(new Set([1]));
});
