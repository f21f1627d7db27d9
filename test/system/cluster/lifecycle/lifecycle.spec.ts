import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from '@jest/globals';
import { mainFile } from '../../../support/cluster/build.js';
import { shippedNode } from '../../../support/cluster/shipped-node.js';
import { untilReady } from '../../../support/cluster/until-ready.js';
import { until } from '../../../support/eventually.js';
import { freePorts } from '../../../support/ports.js';
import { NodeProcess, raftd } from '../../../support/cluster/node-process.js';
import { itWith } from '../../../support/optional.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const folder = temporaryFolder();

async function newNode(id: string): Promise<NodeProcess> {
  const [http = 0, raft = 0] = await freePorts(2);
  return new NodeProcess({ id, http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder });
}

async function lastLine(node: NodeProcess): Promise<string> {
  return (await readFile(node.logFile, 'utf8')).trimEnd().split('\n').at(-1) ?? '';
}

it('a signal that comes while the program is loading ends it with 0, and nothing was begun', async () => {
  const [http = 0, raft = 0] = await freePorts(2);
  const addresses = { id: 'early', http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder };
  const preload = new URL('../../../support/cluster/signal-at-first-listener.mjs', import.meta.url);
  const node = new NodeProcess(addresses, [], [], { NODE_OPTIONS: `--import ${preload.href}` });
  node.start();
  expect(await node.exited()).toBe(0);
  expect(await readFile(node.logFile, 'utf8')).toBe('');
  expect(existsSync(node.dataDir)).toBe(false);
});

// Every module is a part of the time that a start takes: see docs/internals/performance.md.
it('a node on files runs without TypeORM in its main thread', async () => {
  const [http = 0, raft = 0] = await freePorts(2);
  const addresses = { id: 'lean', http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder };
  const reports = join(folder, 'lean.reports');
  const node = new NodeProcess(addresses, [], [], { NODE_V8_COVERAGE: reports });
  node.start();
  await node.ready();
  expect(await node.stop('SIGTERM')).toBe(0);
  const files = (await filesByThread(reports)).find((thread) => thread.includes(mainFile)) ?? [];
  const modules = (await Promise.all(files.map((file) => readFile(file, 'utf8')))).join('\n');
  // A bundle names in a comment where each of its parts is from.
  expect(modules).toContain('node_modules/fastify/');
  expect(modules).not.toContain('node_modules/typeorm/');
});

/** The files that each thread of a process has loaded, from the reports that V8 wrote into a folder. */
async function filesByThread(folder: string): Promise<string[][]> {
  const reports = await Promise.all((await readdir(folder)).map((name) => readFile(join(folder, name), 'utf8')));
  return reports.map((report) => {
    const { result } = JSON.parse(report) as { readonly result: readonly { readonly url: string }[] };
    return result.filter(({ url }) => url.startsWith('file:')).map(({ url }) => fileURLToPath(url));
  });
}

describe('a node that cannot start', () => {
  it('ends with 3 where its data directory is a file', async () => {
    const node = await newNode('on-a-file');
    await writeFile(node.dataDir, 'not a folder');
    node.start();
    expect(await node.exited()).toBe(3);
  });

  it('ends with 3 where another process has its data, and leaves that one alone', async () => {
    const first = await newNode('twice');
    first.start();
    await first.ready();
    const second = await newNode('twice');
    second.start();
    expect(await second.exited()).toBe(3);
    expect((await first.json('/key/a', { method: 'PUT', body: '1' })).status).toBe(200);
    expect(await first.stop('SIGTERM')).toBe(0);
  });

  it.each(['http', 'raft'] as const)('ends with 4 where its %s port is taken', async (which) => {
    const node = await newNode(`taken-${which}`);
    const port = Number(node.addresses[which].split(':')[1]);
    const holder = createServer();
    await new Promise<void>((resolve) => {
      holder.listen(port, '127.0.0.1', resolve);
    });
    node.start();
    expect(await node.exited()).toBe(4);
    await new Promise((resolve) => holder.close(resolve));
    const log = await readFile(node.logFile, 'utf8');
    expect(log).toContain(
      `on 127.0.0.1:${port}: the port is in use; check --${which === 'http' ? 'haddr' : 'raddr'} and`,
    );
    expect(log).not.toContain('    at ');
    expect(log).not.toContain('EADDRINUSE');
  });

  it('ends with 4 where its own name does not resolve', async () => {
    const { addresses } = await newNode('nameless');
    const node = new NodeProcess({ ...addresses, http: 'host.invalid:8091' });
    node.start();
    expect(await node.exited()).toBe(4);
    expect(await readFile(node.logFile, 'utf8')).toContain(
      'cannot listen for HTTP on host.invalid:8091: the name does',
    );
  });
});

describe('a node on its own', () => {
  it('founds a cluster, keeps its data over SIGTERM, and ends with 0', async () => {
    const node = await newNode('alone');
    node.start();
    await node.ready();
    expect((await node.json('/key', { method: 'POST', body: '{"kept": [1, 2.50]}' })).status).toBe(200);
    expect(await node.stop('SIGTERM')).toBe(0);
    node.start();
    await node.ready();
    expect(await (await fetch(`${node.url}/key/kept`)).text()).toBe('{"kept":[1, 2.50]}\n');
    expect(await node.stop('SIGINT')).toBe(0);
  });
});

describe('a node that is told to stop', () => {
  it('ends in its time, although a client holds a connection without a word', async () => {
    const node = new NodeProcess((await newNode('mute-client')).addresses, ['-shutdown-timeout-ms', '500']);
    node.start();
    await node.ready();
    const [host = '', port = ''] = node.addresses.http.split(':');
    const mute = connect(Number(port), host);
    await once(mute, 'connect');
    const cut = once(mute, 'close');
    expect(await node.stop('SIGTERM')).toBe(0);
    await cut;
    expect(await lastLine(node)).toContain('stopped');
  });

  it('ends with 0 while it waits to join', async () => {
    const node = await newNode('joiner');
    const [nobody = 0] = await freePorts(1);
    node.start('-join', `127.0.0.1:${nobody}`);
    await node.says('waiting to join');
    expect(await node.stop('SIGINT')).toBe(0);
  });
});

describe('a command line that is refused', () => {
  it('is told as a line of the log where that is JSON, and as text to people', async () => {
    const { code, output } = await raftd(['-id', 'node07', '-tick-ms', '1s']);
    expect(code).toBe(2);
    const message = '--tick-ms takes an integer from 1 to 1000 ms, not "1s": write 1000';
    expect(JSON.parse(output)).toMatchObject({ level: 'fatal', nodeId: 'node07', message });
    expect(await raftd(['-tick-ms', '1s', '-log-format=pretty'])).toEqual({ code: 2, output: `raftd: ${message}\n` });
  });
});

describe('a node whose log nobody reads any more', () => {
  it.each(['json', 'pretty'])('goes on without, in the form %s', async (format) => {
    const node = new NodeProcess((await newNode(`unread-${format}`)).addresses, ['-log-format', format]);
    node.isPiped = true;
    node.start();
    await node.ready();
    node.stopReading();
    // A member that joins and is gone is worth several lines.
    const member = { id: 'x', httpAddr: '127.0.0.1:1', raftAddr: '127.0.0.1:2', learner: true };
    expect((await node.json('/join', { method: 'POST', body: JSON.stringify(member) })).status).toBe(200);
    expect((await node.json('/cluster/members/x', { method: 'DELETE' })).status).toBe(200);
    expect((await node.json('/key/a', { method: 'PUT', body: '1' })).status).toBe(200);
    expect(await node.stop('SIGTERM')).toBe(0);
  });
});

describe('signals that do not stop a node', () => {
  it('change nothing, and no debugger listens', async () => {
    const node = await newNode('signalled');
    node.start();
    await node.ready();
    for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) {
      node.signal(signal);
      await node.says(`${signal} is ignored`);
    }
    node.signal('SIGPIPE');
    expect((await node.json('/key/a', { method: 'PUT', body: '1' })).status).toBe(200);
    expect(await node.stop('SIGTERM')).toBe(0);
    expect(await readFile(node.logFile, 'utf8')).not.toContain('Debugger');
  });

  itWith('script')('SIGHUP is one that does where the terminal was closed', async () => {
    const node = await newNode('on-a-terminal');
    const { id, http, raft } = node.addresses;
    const words = [shippedNode, mainFile, '-id', id, '-haddr', http, '-raddr', raft, node.dataDir];
    const terminal = spawn('script', ['-qec', `exec '${words.join("' '")}'`, node.logFile], { stdio: 'ignore' });
    await untilReady(node.url, terminal);
    expect(existsSync(join(node.dataDir, 'log.db-wal'))).toBe(true);
    terminal.kill('SIGKILL');
    // A node that crashes leaves the file.
    await until(() => !existsSync(join(node.dataDir, 'log.db-wal')));
  });
});

it('an error that nobody foresaw is the last line of the log, with the place that it came from', async () => {
  const fault = "process.on('SIGUSR2', () => { throw new Error('unforeseen'); })";
  const preload = `--import=data:text/javascript,${encodeURIComponent(fault)}`;
  const node = new NodeProcess((await newNode('faulty')).addresses, [], [], { NODE_OPTIONS: preload });
  node.start();
  await node.ready();
  node.signal('SIGUSR2');
  expect(await node.exited()).toBe(1);
  expect(await lastLine(node)).toContain('unforeseen');
  const stack = expect.stringContaining('Error: unforeseen\n    at ');
  expect(JSON.parse(await lastLine(node))).toMatchObject({ level: 'fatal', message: 'unforeseen', stack });
});
