import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { shippedNode } from '../../support/cluster/shipped-node.js';
import { patienceMs } from '../../support/eventually.js';
import { freePorts } from '../../support/ports.js';

let folder: string;
let driver: string;

beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'raftdb addon-')));
  driver = join(folder, 'node_modules', 'better-sqlite3');
  const packages = ['node_modules/better-sqlite3', 'node_modules/reflect-metadata'];
  for (const path of ['dist', 'package.json', 'scripts/build-sqlite.mjs', ...packages]) {
    cpSync(path, join(folder, path), { recursive: true });
  }
  const addonApi = createRequire(import.meta.url).resolve('node-addon-api', { paths: ['node_modules/better-sqlite3'] });
  cpSync(dirname(addonApi), join(folder, 'node_modules', 'node-addon-api'), { recursive: true });
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

function remove(kind: 'compiled' | 'prebuilds'): void {
  rmSync(join(driver, kind), { recursive: true, force: true });
}

function removeAddons(): void {
  remove('compiled');
  remove('prebuilds');
}

function damageAddons(): void {
  for (const file of readdirSync(driver, { recursive: true, encoding: 'utf8' })) {
    if (file.endsWith('.node')) {
      writeFileSync(join(driver, file), 'not a shared library');
    }
  }
}

describe.each([
  ['this machine', process.execPath],
  ['the image', shippedNode],
])('on the Node.js of %s', (_whose, node) => {
  beforeEach(() => {
    mkdirSync(join(folder, 'bin'));
    symlinkSync(node, join(folder, 'bin', 'node'));
  });

  /** The PATH has no build tools. */
  function run(command: string) {
    const env = { PATH: join(folder, 'bin') };
    const options = { cwd: folder, env, shell: true, timeout: patienceMs, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(command, options);
    return { status, output: stdout + stderr };
  }

  it('an addon that works is not compiled', () => {
    expect(run('node scripts/build-sqlite.mjs')).toEqual({ status: 0, output: '' });
  });

  it.each([
    ['is missing', removeAddons],
    ['does not load', damageAddons],
  ])('a node and the build give advice if the addon %s', async (_fault, cause) => {
    cause();
    const [http = 0, raft = 0] = await freePorts(2);
    const flags = `-haddr 127.0.0.1:${http} -raddr 127.0.0.1:${raft} -log-format pretty`;
    const output = expect.stringContaining(`run "npm run build:sqlite" in ${folder}`);
    expect(run(`exec node dist/main.js ${flags} data`)).toEqual({ status: 3, output });
    expect(run('node scripts/build-sqlite.mjs')).toEqual({ status: 1, output });
  });
});
