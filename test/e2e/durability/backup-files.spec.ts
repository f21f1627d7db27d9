import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster, quickBootstrap } from '../../support/cluster/process-cluster.js';
import { shippedNode } from '../../support/cluster/shipped-node.js';
import { patienceMs } from '../../support/eventually.js';
import { describeIf, mayRun } from '../../support/optional.js';

const withStrace = describeIf(mayRun('strace', ['-f', 'true']));

let cluster: ProcessCluster;
let folder: string;

/** The syncs, renames and deletions of a Node program, each with the name of its first file. */
async function traced(args: readonly string[], variables: NodeJS.ProcessEnv): Promise<string[]> {
  const log = join(folder, 'trace');
  const env = { PATH: process.env.PATH, UV_USE_IO_URING: '0', ...variables };
  const flags = ['-f', '-y', '-o', log, '-e', 'trace=/^(fsync|rename|unlink)'];
  await promisify(execFile)('strace', [...flags, shippedNode, ...args], { env, timeout: patienceMs });
  const calls = readFileSync(log, 'utf8').matchAll(/(fsync|rename|unlink)\w*\((?:\d+<|[^"]*")([^">]+)/g);
  return [...calls].map(([, call = '', path = '']) => `${call} ${path === folder ? '.' : basename(path)}`);
}

withStrace('a backup is on the disk before an older one is gone', () => {
  beforeAll(async () => {
    cluster = await ProcessCluster.start(1, quickBootstrap);
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'raftdb-backup-files-')));
  });

  afterAll(async () => {
    await cluster.destroy();
    rmSync(folder, { recursive: true });
  });

  it('with raftctl', async () => {
    const calls = await traced(['packages/cli/dist/raftctl.js', 'backup', join(folder, 'a')], {
      RAFTDB_ENDPOINTS: cluster.node('node01').url,
    });
    expect(calls).toEqual([
      expect.stringMatching(/^fsync a\.\w+\.new$/),
      calls[0]?.replace('fsync', 'rename'),
      'fsync .',
    ]);
  });

  it('with retention, as in the CronJob of the chart', async () => {
    const older = 'raftdb-2020-01-01T00-00-00.000Z.backup';
    writeFileSync(
      join(folder, older),
      Buffer.from(await (await fetch(`${cluster.node('node01').url}/backup`)).arrayBuffer()),
    );
    const calls = await traced(['packages/cli/dist/raftctl.js', 'backup', `${folder}/`, '--keep', '1'], {
      RAFTDB_ENDPOINTS: cluster.node('node01').url,
    });
    expect(calls).toEqual([
      expect.stringMatching(/^fsync .*\.new$/),
      expect.stringMatching(/^rename .*\.new$/),
      'fsync .',
      `unlink ${older}`,
    ]);
  });
});
