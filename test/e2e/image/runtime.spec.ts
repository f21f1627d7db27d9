import { execFile } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { mainFile } from '../../support/cluster/build.js';
import { environmentWithoutSettings } from '../../support/cluster/launched-node.js';
import { ProcessCluster, quickBootstrap } from '../../support/cluster/process-cluster.js';
import { checkProgram, describeIf } from '../../support/optional.js';
import { imagePlan } from './assembled-image.js';

const run = promisify(execFile);
const { nodeVersion, entrypoint } = imagePlan();
const remedy = 'export the variable that .ci/install-node prints';

describeIf(checkProgram(`Node.js ${nodeVersion}`, 'SHIPPED_NODE' in process.env, remedy))('a node under test', () => {
  it('has the Node.js, the flags and the prebuilt addon of the image', async () => {
    const cluster = await ProcessCluster.start(1, quickBootstrap);
    try {
      const folder = `/proc/${String(cluster.node('node01').pid)}`;
      expect((await run(readlinkSync(`${folder}/exe`), ['--version'])).stdout).toBe(`v${nodeVersion}\n`);
      const words = readFileSync(`${folder}/cmdline`, 'utf8').split('\0');
      expect(words.slice(1, words.indexOf(mainFile))).toEqual(entrypoint.slice(1, -1));
      const addons = new Set(readFileSync(`${folder}/maps`, 'utf8').match(/better-sqlite3\/.*/g));
      expect([...addons]).toEqual([`better-sqlite3/prebuilds/linux-${process.arch}.node`]);
    } finally {
      await cluster.destroy();
    }
  });
});

it('a cluster on the Node.js of this machine survives a kill, restarts and restores', async () => {
  const args = ['--import', 'tsx', 'scripts/try-cluster.ts', '--program', mainFile];
  const { stdout } = await run(process.execPath, args, { env: environmentWithoutSettings() });
  expect(stdout).toContain(`All steps passed on ${process.platform} with Node ${process.version}.`);
});
