import { readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import { MIB } from '../../../../src/platform/config/values/setting-row.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { Random } from '../../../../src/shared/lib/random.js';
import { eventually, until } from '../../../../test/support/eventually.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { drawnSeed } from '../../../../test/tools/drawn-seed.js';
import { startBadCallers } from '../support/bad-callers.js';
import { Daemon } from '../support/daemon.js';
import { responseTo } from '../support/proxied-node.js';
import { RotatingCluster } from '../support/rotating-cluster.js';

interface Line {
  readonly event: string;
  readonly changes?: readonly { readonly key: string; readonly value: unknown }[];
}

const rounds = Number(process.env.SOAK_ROUNDS ?? 12);
const largeKeys = Array.from({ length: 10 }, (_, number) => `app/large/${number}`);

const folder = temporaryFolder();
const socketPath = join(folder, 'proxy.sock');
const cluster = new RotatingCluster(folder);
let proxy: Daemon | undefined;

afterAll(() => Promise.all([proxy?.stop('SIGKILL'), cluster.stop()]));

const itOnLinux = process.platform === 'linux' ? it : it.skip;

itOnLinux(
  'the memory and the open files of the proxy level off under bad callers, rotations and failing nodes',
  async () => {
    const seed = Number(process.env.SOAK_SEED ?? drawnSeed());
    process.stderr.write(`Replay with: SOAK_SEED=${seed} npm run test:only -- soak/proxy\n`);
    const random = new Random(seed);
    await cluster.start();
    const daemon = (proxy = await startProxy());
    for (const key of largeKeys) {
      await send(`PUT /key/${key}`, JSON.stringify('x'.repeat(1_000_000)));
    }
    await send('POST /lock/app/lock', '{"ttl": "1h"}');
    const counted: unknown[] = [];
    const counter = createInterface({ input: await open('GET /watch?key=app/counter') });
    counter.on('line', (line) => counted.push(...((JSON.parse(line) as Line).changes ?? []).map(({ value }) => value)));

    let increments = 0;
    const samples = [];
    for (let round = 1; round <= rounds; round += 1) {
      const callers = startBadCallers(socketPath, 5, random);
      const trouble = { isOver: false };
      const write = async () => {
        for (; !trouble.isOver; increments += 1) {
          await send('POST /increment/app/counter');
        }
      };
      const fail = async () => {
        // One of the three is the proxy's node.
        await (Math.ceil(round / 3) % 2 === 1 ? cluster.crash(round % 3) : freeze(round % 3));
        await cluster.rotate();
        await daemon.says('The TLS files have changed', round);
        trouble.isOver = true;
      };
      const [keys] = await Promise.all([readSlowly(), write(), fail()]);
      expect(keys).toEqual(largeKeys);
      const busyFiles = openFiles(daemon);
      callers.forEach((socket) => socket.destroy());
      samples.push({ busyFiles, ...(await sampleAtRest(daemon, round)) });
      // The figure in the help.
      expect(peakBytes(daemon)).toBeLessThan(500 * MIB + callers.length * 256 * 1024);
    }
    process.stderr.write(`${JSON.stringify({ increments, peakBytes: peakBytes(daemon), samples })}\n`);

    await until(() => counted.length >= increments);
    expect(counted).toEqual(Array.from({ length: increments }, (_, index) => index + 1));
    // The first rounds compile the code.
    const warm = at(samples, Math.floor(rounds / 3) - 1);
    expect(at(samples, rounds - 1).liveBytes - warm.liveBytes).toBeLessThan(3 * MIB);
    expect(await daemon.stop('SIGTERM')).toBe(0);
    expect(daemon.output).not.toContain('Warning');
  },
  rounds * 120_000,
);

async function startProxy(): Promise<Daemon> {
  const files = '--cacert app/ca.crt --cert app/tls.crt --key app/tls.key --token-file app/token'.split(' ');
  const flags = ['--listen', socketPath, '--endpoints', cluster.endpoints, '--timeout', '90s', ...files];
  const reporter = join(import.meta.dirname, '../support/report-memory.mjs');
  const daemon = new Daemon(folder, ['proxy', ...flags], { NODE_OPTIONS: `--expose-gc --import "${reporter}"` });
  await daemon.says('Listening on');
  return daemon;
}

function open(line: string, body?: string): Promise<IncomingMessage> {
  const [method, path] = line.split(' ');
  const headers = { accept: 'application/x-ndjson' };
  return responseTo(request({ socketPath, method, path, headers, agent: false }).end(body));
}

async function send(line: string, body?: string): Promise<void> {
  const response = await open(line, body);
  expect([response.statusCode, await text(response)]).toEqual([200, expect.anything()]);
}

/** Reads the initial keys at 2 MB a second, so that the faults of a round interrupt it. */
async function readSlowly(): Promise<string[]> {
  const keys: string[] = [];
  let rest = '';
  for await (const chunk of (await open('GET /watch?prefix=app/large/&initial=true')) as AsyncIterable<Buffer>) {
    const lines = (rest + chunk.toString()).split('\n');
    rest = lines.pop() ?? '';
    for (const { event, changes = [] } of lines.map((line) => JSON.parse(line) as Line)) {
      keys.push(...changes.map(({ key }) => key));
      if (event === 'synced') {
        return keys;
      }
    }
    await sleep(chunk.length / 2000);
  }
  return [...keys, 'the end of the stream'];
}

/** For longer than a watch stays at a silent node. */
async function freeze(place: number): Promise<void> {
  at(cluster.nodes, place).signal('SIGSTOP');
  await sleep(7000);
  at(cluster.nodes, place).signal('SIGCONT');
}

/** Once the callers have gone, only the process's own files and its idle connections to the nodes may remain. */
async function sampleAtRest(daemon: Daemon, round: number): Promise<{ files: number; liveBytes: number }> {
  await eventually(() => openFiles(daemon) < 80, { failure: () => `${openFiles(daemon)} files stay open` });
  daemon.child.kill('SIGWINCH');
  await daemon.says('live bytes', round);
  const liveBytes = Number([...daemon.output.matchAll(/live bytes: (\d+)/g)].at(-1)?.[1]);
  return { files: openFiles(daemon), liveBytes };
}

function openFiles({ child }: Daemon): number {
  return readdirSync(`/proc/${String(child.pid)}/fd`).length;
}

function peakBytes({ child }: Daemon): number {
  return 1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${String(child.pid)}/status`, 'utf8'))?.[1]);
}
