import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { patienceMs } from '../../../support/eventually.js';
import { endOf, startIn } from '../../../support/raftctl.js';
import { RaftdbClient } from '../../../../packages/client/src/index.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { Random } from '../../../../src/shared/lib/random.js';
import { describeWithBrowser, FreshBrowser } from '../../../support/browser/browser.js';
import { oddFiles, randomFile } from '../../../support/files.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';
import { mebibyte } from '../../../support/browser/console-cluster.js';
import { ConsolePage } from '../../../support/browser/console-page.js';

const random = new Random(1);
const files = [...oddFiles(mebibyte), ...Array.from({ length: 9 }, () => randomFile(random, 64 * 1024))];

let cluster: ProcessCluster;
let client: RaftdbClient;
let browser: FreshBrowser;
let tab: ConsolePage;
let folder: string;

const node = () => cluster.node('node01');

async function raftctl(...args: string[]): Promise<string> {
  const { code, out, errors } = await endOf(startIn(folder, args, { RAFTDB_ENDPOINTS: node().url }));
  expect([args, code, errors]).toEqual([args, 0, expect.anything()]);
  return out;
}

async function http(path: string, init?: RequestInit): Promise<Response> {
  const response = await fetch(node().url + path, init);
  expect([path, response.status]).toEqual([path, 200]);
  return response;
}

async function open(key: string): Promise<void> {
  await tab.go('keys', { key });
  await tab.page.getByRole('heading', { name: key }).waitFor();
}

const writers: Record<string, (key: string, file: Buffer) => Promise<unknown>> = {
  curl: (key, body) => http(`/key/${key}?raw=true`, { method: 'PUT', body }),
  txn: (key, file) => {
    const then = [{ op: 'put', key, value: file.toString('base64'), encoding: 'base64' }];
    return http('/txn', { method: 'POST', body: JSON.stringify({ then }) });
  },
  put: (key, file) => client.put(key, file),
  putRaw: (key, file) => client.putRaw(key, file),
  raftctl: async (key, file) => {
    await writeFile(join(folder, 'in'), file);
    await raftctl('put', key, '--file', 'in');
  },
  console: async (key, file) => {
    await open(key);
    await tab.upload(file);
    await tab.button('Save file').click();
    await tab.dialog.waitFor({ state: 'detached' });
  },
};

type Read = (key: string) => Promise<Uint8Array | undefined>;

const fastReaders: Record<string, Read> = {
  curl: async (key) => Buffer.from(await (await http(`/key/${key}?raw=true`)).arrayBuffer()),
  json: async (key) => {
    const item = (await (await http(`/key/${key}?meta=true`)).json()) as { value: string; encoding?: 'base64' };
    return Buffer.from(item.value, item.encoding);
  },
  get: async (key) => Buffer.from((await client.get<string>(key)) ?? 'missing'),
  getRaw: (key) => client.getRaw(key),
};

const slowReaders: Record<string, Read> = {
  raftctl: async (key) => {
    await raftctl('get', key, '--file', 'out');
    return readFile(join(folder, 'out'));
  },
  console: async (key) => {
    await open(key);
    return (await tab.download()).bytes;
  },
};

const stages: [string, () => Promise<unknown>][] = [
  ['as they were written', () => Promise.resolve()],
  [
    'after a restart',
    async () => {
      await node().stop('SIGKILL');
      node().start();
      await client.count('', { level: 'consistent' });
    },
  ],
  [
    'after a backup and a restore',
    async () => {
      await raftctl('backup', 'backup.raftdb');
      await client.deletePrefix('by-');
      await raftctl('restore', 'backup.raftdb', '--yes');
    },
  ],
  [
    'after an export and an import',
    async () => {
      await writeFile(join(folder, 'export.json'), await raftctl('export'));
      await client.deletePrefix('by-');
      await raftctl('import', 'export.json');
    },
  ],
];

describeWithBrowser('files that one tool writes', () => {
  const names = Object.keys(writers);

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'raftdb-round-trip-'));
    cluster = await ProcessCluster.start(1);
    client = new RaftdbClient({ endpoints: node().url, timeoutMs: patienceMs });
    browser = await FreshBrowser.start();
    tab = new ConsolePage(await browser.context.newPage());
    await tab.page.goto(`${node().url}/ui/`);
    for (const [writer, write] of Object.entries(writers)) {
      for (const [index, file] of files.entries()) {
        await write(`by-${writer}-${index}.bin`, file);
      }
    }
  }, 4 * patienceMs);

  afterAll(async () => {
    await browser.stop();
    await client.close();
    await cluster.destroy();
    await rm(folder, { recursive: true, force: true });
  });

  it.each(stages.map(([name, change], stage) => [name, change, stage] as const))(
    'are read byte for byte by every other one, %s',
    async (_, change, stage) => {
      await change();
      await tab.page.reload();
      const wrong: string[] = [];
      for (const [index, file] of files.entries()) {
        // In each stage a slow reader meets every writer, and over all stages every file.
        const sampled =
          index % stages.length === stage ? at(names, Math.floor(index / stages.length) % names.length) : null;
        for (const writer of names) {
          for (const [reader, read] of Object.entries({ ...fastReaders, ...(writer === sampled && slowReaders) })) {
            const found = await read(`by-${writer}-${index}.bin`);
            wrong.push(...(found !== undefined && file.equals(found) ? [] : [`file ${index}, ${writer} to ${reader}`]));
          }
        }
      }
      expect(wrong).toEqual([]);
    },
  );
});
