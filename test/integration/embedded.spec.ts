import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ConsoleLogger, Logger } from '@nestjs/common';
import { freePort } from '../../src/raftd/embedded/free-port.js';
import { startNode } from '../../src/index.js';
import type { RunningNode, StartOptions } from '../../src/index.js';

let folder: string;
let started: RunningNode[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-embedded-'));
  started = [];
});

afterEach(async () => {
  jest.restoreAllMocks();
  await Promise.all(started.map((node) => node.stop()));
  Logger.overrideLogger(new ConsoleLogger());
  await rm(folder, { recursive: true, force: true });
});

async function start(options?: StartOptions): Promise<RunningNode> {
  const node = await startNode(options);
  started.push(node);
  return node;
}

async function put(node: RunningNode, key: string, value: unknown): Promise<number> {
  return (await fetch(`${node.url}/key/${key}`, { method: 'PUT', body: JSON.stringify(value) })).status;
}

async function get(node: RunningNode, key: string): Promise<unknown> {
  return (await fetch(`${node.url}/key/${key}?level=consistent`)).json();
}

/** What is installed for the process, which belongs to the program and not to its nodes. */
function processState(): unknown {
  const events = ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGUSR2', 'exit', 'uncaughtException', 'unhandledRejection'];
  return events.map((event) => [event, process.listenerCount(event)]);
}

it('a node without options serves as soon as it is there, and leaves nothing behind', async () => {
  const before = processState();
  const printed = jest.spyOn(console, 'log');
  const node = await start();
  const folders = async (): Promise<string[]> =>
    (await readdir(tmpdir())).filter((name) => name.startsWith(`raftdb-${node.id}-`));
  expect(await folders()).toHaveLength(1);
  expect(await put(node, 'foo', 'bar')).toBe(200);
  expect(await get(node, 'foo')).toEqual({ foo: 'bar' });
  expect(processState()).toEqual(before);
  await node.stop();
  await expect(fetch(node.url)).rejects.toThrow('fetch failed');
  expect(await folders()).toEqual([]);
  expect(printed).not.toHaveBeenCalled();
});

it('three nodes in one program are a cluster that outlives one of them', async () => {
  const first = await start();
  const others = await Promise.all([start({ join: first.url }), start({ join: [first.url] })]);
  expect(await put(first, 'a', 1)).toBe(200);
  await first.stop();
  for (const node of others) {
    expect(await get(node, 'a')).toEqual({ a: 1 });
    expect(await put(node, node.id, 'here')).toBe(200);
  }
});

it('data in a folder of the caller are there at the next start', async () => {
  const options = { id: 'kept', dataDir: join(folder, 'data'), dialBackoffMaxMs: 10 };
  const first = await start(options);
  expect(await put(first, 'a', 1)).toBe(200);
  await first.stop();
  expect(existsSync(options.dataDir)).toBe(true);
  expect(await get(await start(options), 'a')).toEqual({ a: 1 });
});

it('each line of the log says which node it is of, and the lines of the program stay its own', async () => {
  const lines: string[] = [];
  // A node can be ready before its own connection to the other one is up.
  const connected = new Promise<void>((resolve) => {
    jest.spyOn(console, 'log').mockImplementation((line) => {
      lines.push(String(line));
      if (['a', 'b'].every((peer) => lines.some((each) => new RegExp(`"peer ${peer} .* is up`).test(each)))) {
        resolve();
      }
    });
  });
  const own = { log: jest.fn(), error: jest.fn(), warn: jest.fn() };
  Logger.overrideLogger(own);
  const first = await start({ id: 'a', logLevel: 'info', logFormat: 'json', dialBackoffMaxMs: 10 });
  const second = await start({ id: 'b', logLevel: 'info', logFormat: 'json', join: first.url });
  await connected;
  new Logger('Program').log('mine');
  await Promise.all([first.stop(), second.stop()]);
  const seen = lines.map((line) => JSON.parse(line) as { nodeId: string; message: string });
  for (const [id, other] of ['ab', 'ba'].map((pair) => pair.split(''))) {
    const told = seen.filter(({ nodeId }) => nodeId === id).map(({ message }) => message);
    expect(told).toContainEqual(expect.stringMatching(`^data of ${id}`));
    expect(told).toContainEqual(expect.stringMatching(`^peer ${other} .* is up`));
    expect(told).toContainEqual(expect.stringMatching(/^members are now a \(voter\), b/));
  }
  expect(own.log.mock.calls).toEqual([['mine', 'Program']]);
  expect(own.warn).not.toHaveBeenCalled();
});

it('what keeps a node from starting is told to the caller', async () => {
  await expect(startNode({ tickMs: 0 })).rejects.toThrow('tickMs takes an integer from 1 to 1000 ms, not "0"');
  await expect(startNode({ port: 1 } as StartOptions)).rejects.toThrow('"port" is not an option');
  const port = await freePort();
  const holder = createServer().listen(port, '127.0.0.1');
  await once(holder, 'listening');
  for (const name of ['haddr', 'raddr'] as const) {
    await expect(startNode({ [name]: `127.0.0.1:${port}` })).rejects.toThrow('the port is in use');
  }
  holder.close();
  await once(holder, 'close');
});
