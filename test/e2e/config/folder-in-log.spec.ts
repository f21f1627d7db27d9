import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { freePorts } from '../../support/ports.js';
import { NodeProcess } from '../../support/cluster/node-process.js';

let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-log-'));
});

afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

it('a node says where its data are, that there were none, and what it has not used', async () => {
  const [http = 0, raft = 0] = await freePorts(2);
  const addresses = { id: 'n1', http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, folder };
  const node = new NodeProcess(addresses, [], [], { RAFTDB_DATA_DIR: folder, RAFTD_LOG_LEVEL: 'debug' });
  node.start();
  await node.ready();
  expect(await node.stop('SIGTERM')).toBe(0);
  const lines = (await readFile(node.logFile, 'utf8'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { readonly level: string; readonly message: string });
  expect(lines).toContainEqual(
    expect.objectContaining({ level: 'warn', message: expect.stringContaining('RAFTD_LOG_LEVEL is not read') }),
  );
  const messages = lines.map(({ message }) => message).join('\n');
  expect(messages).toContain(`the data directory is ${node.dataDir}, the last argument; RAFTDB_DATA_DIR is not used`);
  expect(messages).toContain(`start 1, in ${node.dataDir}`);
  expect(messages).toContain(`there were no data in ${node.dataDir}`);

  node.start();
  await node.says(`start 2, in ${node.dataDir}`);
  await node.ready();
  expect(await node.stop('SIGTERM')).toBe(0);
  expect((await readFile(node.logFile, 'utf8')).match(/there were no data in/g)).toHaveLength(1);
});
