import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { untilReady } from '../../support/cluster/until-ready.js';
import { freePorts } from '../../support/ports.js';
import { expectConsole } from '../../support/browser/served-console.js';
import { PackageRegistry } from './package-registry.js';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));
/** Far above what any step takes, in milliseconds. */
const patience = 180_000;

/** What npm tells the scripts that it runs is not for the npm of these tests. */
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_OPTIONS|RAFTDB_)/.test(name))),
  NO_PROXY: '127.0.0.1',
};

let folder: string;
let project: string;
let registry: PackageRegistry;
const started: ChildProcess[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-package-'));
  project = join(folder, 'my project (1)');
  mkdirSync(project);
  await run(process.execPath, [join(root, 'scripts', 'copy-unbundled.mjs'), join(folder, 'unbundled')]);
  registry = new PackageRegistry(root, join(folder, 'unbundled'));
  await registry.listen();
  await run('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], { cwd: root, env });
  const [tarball = ''] = readdirSync(folder).filter((name) => name.endsWith('.tgz'));
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--no-update-notifier'];
  const places = ['--registry', registry.url, '--cache', join(folder, 'cache')];
  await run('npm', ['install', ...flags, ...places, join(folder, tarball)], { cwd: project, env, timeout: patience });
  // The install script compiles SQLite if this Node.js needs that. Optimizing it would take most of the time.
  await run('npm', ['run', 'postinstall'], {
    cwd: join(project, 'node_modules', 'raftdb'),
    env: { ...env, CFLAGS: '-O0', CXXFLAGS: '-O0' },
    timeout: patience,
  });
}, patience * 2);

afterAll(async () => {
  started.forEach(killGroup);
  await registry.close();
  rmSync(folder, { recursive: true, force: true });
});

it('installs each bundled package too, where npm audit finds it, and no development tool', () => {
  const read = (path: string): unknown => JSON.parse(readFileSync(join(project, path), 'utf8'));
  const { packages } = read('package-lock.json') as { packages: object };
  const { components } = read('node_modules/raftdb/dist/bundled.cdx.json') as { components: { name: string }[] };
  const names = Object.keys(packages).map((path) => path.replace(/.*node_modules\//, ''));
  expect(names).toEqual(expect.arrayContaining(['raftdb', 'better-sqlite3', 'pg', '@nestjs/core', 'typeorm']));
  expect(components.filter(({ name }) => !names.includes(name))).toEqual([]);
  expect(names.filter((name) => /^(@nestjs\/(cli|testing)|typescript|jest|esbuild)$/.test(name))).toEqual([]);
});

it('runs on the bundle and a few small packages, as the image and the archive do', () => {
  const names = readdirSync(join(folder, 'unbundled', 'node_modules'));
  expect(names.filter((name) => /^(@nestjs|fastify|typeorm|typescript|swagger-ui-dist|@scarf)/.test(name))).toEqual([]);
  expect(names.length).toBeLessThan(30);
  // The image and the archive have only a part of SQLite's driver.
  const trimmedBytes =
    bytesIn(join(project, 'node_modules/raftdb/node_modules/better-sqlite3')) -
    bytesIn(join(folder, 'unbundled/node_modules/better-sqlite3'));
  expect(bytesIn(join(project, 'node_modules')) - trimmedBytes).toBeLessThan(40_000_000);
});

it("bundles SQLite's driver, with every prebuilt addon and none that was compiled here", async () => {
  const [tarball = ''] = readdirSync(folder).filter((name) => name.endsWith('.tgz'));
  const { stdout } = await run('tar', ['--list', '--file', join(folder, tarball)]);
  const prebuilds = 'node_modules/better-sqlite3/prebuilds';
  const expected = readdirSync(join(root, prebuilds)).map((name) => `package/${prebuilds}/${name}`);
  expect(stdout.match(/^.*\.node$/gm)?.sort()).toEqual(expected.sort());
  // npm would run node-gyp for it, which fails without Python and make.
  expect(stdout).not.toContain('better-sqlite3/binding.gyp');
});

it('has the licence of each package that it holds', () => {
  const text = readFileSync(join(project, 'node_modules', 'raftdb', 'dist', 'licences.txt'), 'utf8');
  for (const name of ['@nestjs/core', 'fastify', 'typeorm', 'swagger-ui-dist']) {
    expect(text).toMatch(new RegExp(`^${name} \\d+\\.\\d+\\.\\d+ \\([\\w.-]+\\)$`, 'm'));
  }
  expect(text).not.toContain('undefined');
});

it('runs nodes inside a program, which ends once they are stopped', async () => {
  const program = `
    import { startNode } from 'raftdb';
    const first = await startNode();
    const second = await startNode({ join: first.url });
    await fetch(second.url + '/key/foo', { method: 'PUT', body: '"bar"' });
    console.log(await (await fetch(first.url + '/key/foo?level=consistent')).json());
    await Promise.all([first.stop(), second.stop()]);`;
  writeFileSync(join(project, 'program.mjs'), program);
  const { stdout, stderr } = await run(process.execPath, ['program.mjs'], { cwd: project, env, timeout: patience });
  expect([stdout, stderr]).toEqual(["{ foo: 'bar' }\n", '']);
});

it('has types that need no other package', async () => {
  const program = `
    import { startNode } from 'raftdb';
    import type { RunningNode, StartOptions } from 'raftdb';
    const options: StartOptions = { electionTimeoutMs: 500, join: ['127.0.0.1:8091'], logLevel: 'warn' };
    const node: RunningNode = await startNode(options);
    const url: string = node.url;
    // @ts-expect-error -- no number
    await startNode({ electionTimeoutMs: 'soon' });
    // @ts-expect-error -- no setting
    await startNode({ electionTimeout: 500 });
    await node.stop();
    export { url };`;
  writeFileSync(join(project, 'program.mts'), program);
  const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const flags = ['--strict', '--noEmit', '--skipDefaultLibCheck', '--module', 'nodenext', '--target', 'es2022'];
  const compiled = run(process.execPath, [compiler, ...flags, 'program.mts'], { cwd: project, env });
  // The compiler says on its output what is wrong, and fails.
  const said = await compiled.catch((error: unknown) => error);
  expect(said).toMatchObject({ stdout: '' });
});

it.each([
  { command: 'npx raftd ./data', cwd: '.', dataDir: 'data' },
  { command: 'npm start', cwd: 'node_modules/raftdb', dataDir: '.raftdb/single' },
  { command: 'npm start -- ./argument', cwd: 'node_modules/raftdb', dataDir: 'argument' },
  { command: 'npm start', cwd: 'node_modules/raftdb', dataDir: 'variable', variables: { RAFTDB_DATA_DIR: 'variable' } },
])(
  '$command serves from $dataDir, and ends when it is told to stop',
  async ({ command, cwd, dataDir, variables }) => {
    const [http = 0, raft = 0] = await freePorts(2);
    const addresses = { RAFTDB_HADDR: `127.0.0.1:${http}`, RAFTDB_RADDR: `127.0.0.1:${raft}` };
    const [program = '', ...words] = command.split(' ');
    const npm = spawn(program, words, {
      cwd: join(project, cwd),
      env: { ...env, ...addresses, ...variables, RAFTDB_DIAL_BACKOFF_MAX_MS: '10' },
      detached: true,
    });
    started.push(npm);
    const output = outputOf(npm);
    const url = `http://127.0.0.1:${http}`;
    await untilReady(url, npm);
    expect(await statusOf(`${url}/docs/swagger-ui-bundle.js`)).toBe(200);
    await expectConsole(url);
    expect(readdirSync(join(project, cwd, dataDir))).toContain('log.db');
    npm.kill('SIGTERM');
    // The node has the same pipe as npm, so this is its end too.
    expect(await output).toContain('shutting down on SIGTERM');
    expect(await statusOf(`${url}/livez`)).toBe(0);
  },
  patience,
);

function bytesIn(path: string): number {
  const files = readdirSync(path, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  return files.reduce((sum, each) => sum + statSync(join(each.parentPath, each.name)).size, 0);
}

/** What a process and its children have written, when the last of them has ended. */
async function outputOf(child: ChildProcess): Promise<string> {
  let text = '';
  child.stdout?.on('data', (piece: Buffer) => (text += piece.toString()));
  child.stderr?.on('data', (piece: Buffer) => (text += piece.toString()));
  await once(child, 'close');
  return text;
}

/** What npm has started is in its group, also where npm itself is gone. */
function killGroup({ pid }: ChildProcess): void {
  try {
    process.kill(-Number(pid), 'SIGKILL');
  } catch {
    // Nobody is left.
  }
}

/** 0 where nobody answers. */
async function statusOf(url: string): Promise<number> {
  return fetch(url).then(
    async (answer) => {
      await answer.body?.cancel();
      return answer.status;
    },
    () => 0,
  );
}
