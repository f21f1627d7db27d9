import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { build } from 'esbuild';
import { blocksOf } from '../../../../test/support/documented-commands.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { installPackedClient } from '../support/packed-client.js';

const run = promisify(execFile);
const source = resolve('packages/client');
const compiler = resolve('node_modules/typescript/lib/tsc.js');

let folder: string;
let cluster: ProcessCluster;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-client-'));
  await installPackedClient(folder);
  cluster = await ProcessCluster.start(1);
});

afterAll(async () => {
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

it('is one package without scripts or dependencies', async () => {
  const packages = (await readdir(join(folder, 'node_modules'))).filter((name) => !name.startsWith('.'));
  expect(packages).toEqual(['raftdb-client']);
  const files = await readdir(join(folder, 'node_modules/raftdb-client'));
  expect(files.sort()).toEqual(['API.md', 'LICENSE', 'README.md', 'dist', 'package.json']);
  expect(await readFile(join(folder, 'node_modules/raftdb-client/dist/licences.txt'), 'utf8')).toMatch(/^croner /m);
});

it('needs @nestjs/throttler neither in its code nor in its types', async () => {
  const dist = join(folder, 'node_modules/raftdb-client/dist');
  const files = (await readdir(dist, { recursive: true })).filter((name) => /nestjs.*\.m?[jt]s$/.test(name));
  const texts = await Promise.all(files.map((name) => readFile(join(dist, name), 'utf8')));
  expect(files).toContain('types/packages/client/src/nestjs/throttler-storage.d.ts');
  expect(files.filter((_, index) => /['"]@nestjs\/throttler/.test(texts[index] ?? ''))).toEqual([]);
});

it('runs the first program of its README', async () => {
  const readme = await readFile(join(source, 'README.md'), 'utf8');
  const [, program = ''] = /```js\n(.*?)```/s.exec(readme) ?? [];
  const endpoints = program.replace(/'http:[^']*'/, `'${cluster.node('node01').url}'`);
  expect(endpoints).not.toBe(program);
  await writeFile(join(folder, 'first.mjs'), endpoints);
  expect((await run(process.execPath, ['first.mjs'], { cwd: folder })).stdout).toBe('blue\n');
});

it('runs the test of its README', async () => {
  const [program = ''] = blocksOf('packages/client/README.md', { language: 'js', heading: 'Tests' });
  await writeFile(join(folder, 'tested.mjs'), program);
  expect((await run(process.execPath, ['tested.mjs'], { cwd: folder })).stdout).toBe('undefined\n');
});

it('has one class of each name, whether it is imported or required', async () => {
  const program = `import * as imported from 'raftdb-client';
import { createRequire } from 'node:module';
const required = createRequire(import.meta.url)('raftdb-client');
console.log(Object.keys(required).every((name) => imported[name] === required[name]), Object.keys(required).length > 5);`;
  await writeFile(join(folder, 'both.mjs'), program);
  expect((await run(process.execPath, ['both.mjs'], { cwd: folder })).stdout).toBe('true true\n');
});

it.each(['esm', 'cjs'] as const)('works in a bundle for Node: %s', async (format) => {
  const program = `import { RaftdbClient } from 'raftdb-client';
import { RaftdbModule } from 'raftdb-client/nestjs';
const store = new RaftdbClient('${cluster.node('node01').url}');
store.put('bundled', '${format}').then(() => store.get('bundled')).then((value) => {
  console.log(value, typeof RaftdbModule.forRoot);
  return store.close();
});`;
  const outfile = join(folder, format === 'esm' ? 'bundle.mjs' : 'bundle.cjs');
  const nest = ['@nestjs/common', '@nestjs/core'].map(
    (name) => [name, resolve('node_modules', name, 'index.js')] as const,
  );
  const stdin = { contents: program, resolveDir: folder };
  const external = nest.map(([, path]) => path);
  await build({ stdin, outfile, format, bundle: true, platform: 'node', alias: Object.fromEntries(nest), external });
  expect((await run(process.execPath, [outfile])).stdout).toBe(`${format} function\n`);
});

it.each([
  ['import', `export { RaftdbClient } from 'raftdb-client';`, {}],
  ['require', `module.exports = require('raftdb-client');`, {}],
  ['require, without the condition module', `module.exports = require('raftdb-client');`, { conditions: [] }],
])('gives bundlers for browsers the browser build: %s', async (_name, contents, options) => {
  const stdin = { contents, resolveDir: folder };
  const { outputFiles } = await build({
    ...options,
    stdin,
    bundle: true,
    platform: 'browser',
    globalName: 'client',
    write: false,
  });
  const code = outputFiles[0]?.text ?? '';
  expect(code).not.toContain('node:http');
  expect(
    runInNewContext(`${code}; typeof client.RaftdbClient`, { performance, crypto, TextEncoder, TextDecoder }),
  ).toBe('function');
});

it('works in Jest with the export condition and the globals of jsdom', async () => {
  const program = `for (const name of ['fetch', 'Response', 'TextEncoder', 'TextDecoder', 'structuredClone', 'setImmediate']) {
  globalThis[name] = undefined;
}
const { RaftdbClient } = require('raftdb-client');
const { TestServer } = require('raftdb-client/testing');
it('locks', async () => {
  const server = await TestServer.start();
  for (const store of [new RaftdbClient('${cluster.node('node01').url}'), new RaftdbClient(server.options())]) {
    await store.lock('locks/page', {}, (held) => held.put('page', 'é'));
    expect(await store.get('page')).toBe('é');
    await store.close();
  }
  await server.stop();
}, 120_000);`;
  await writeFile(join(folder, 'page.test.js'), program);
  const config = {
    transform: {},
    cacheDirectory: join(folder, '.cache'),
    testEnvironmentOptions: { customExportConditions: ['browser'] },
  };
  const args = [resolve('node_modules/jest/bin/jest.js'), '-i', '--no-watchman', '--config', JSON.stringify(config)];
  expect((await run(process.execPath, args, { cwd: folder })).stderr).toMatch(/Tests: +1 passed/);
});

// Unlike Jest, Vitest installs Sinon's fake timers in the main context, where they also patch the modules of Node.
it('has a test server that works if the main context had fake timers before it was loaded', async () => {
  const program = `const clock = require(${JSON.stringify(resolve('node_modules/@sinonjs/fake-timers'))}).install({ toNotFake: ['nextTick'] });
// As in Vitest's jsdom environment.
globalThis.Uint8Array = require('node:vm').runInNewContext('Uint8Array');
const { RaftdbClient } = require('raftdb-client');
const { TestServer } = require('raftdb-client/testing');
TestServer.start().then(async (server) => {
  const store = new RaftdbClient(server.options());
  const events = store.watch({ keys: 'a' });
  await store.put('a', 1, { ttl: '1s' });
  for await (const event of events) {
    if (event.changes?.[0].type === 'delete') break;
  }
  await store.close();
  await server.stop();
  console.log('expired', clock.countTimers());
});`;
  await writeFile(join(folder, 'faked.cjs'), program);
  expect((await run(process.execPath, ['faked.cjs'], { cwd: folder, timeout: 60_000 })).stdout).toBe('expired 0\n');
});

it('neither warns of a leak nor has one when many calls share a signal', async () => {
  const program = `import { RaftdbClient } from 'raftdb-client';
const store = new RaftdbClient('${cluster.node('node01').url}');
const { signal } = new AbortController();
let listener;
const calls = [{ signal }, {}].flatMap((options) => Array.from({ length: 15 }, async (_, number) => {
  await store.get('a', options);
  await store.lock('locks/' + number, options, (held) => {
    const stop = () => held;
    listener = new WeakRef(stop);
    held.signal.addEventListener('abort', stop);
  });
}));
await Promise.all(calls);
await new Promise(setImmediate);
gc();
console.log(listener.deref());
await store.close();`;
  await writeFile(join(folder, 'shared.mjs'), program);
  const { stdout, stderr } = await run(process.execPath, ['--expose-gc', 'shared.mjs'], { cwd: folder });
  expect([stdout, stderr]).toEqual(['undefined\n', '']);
});

it('exits although a response was never read', async () => {
  const program = `import { TestServer } from 'raftdb-client/testing';
const server = await TestServer.start();
const { endpoints, transport } = server.options();
const limits = { signal: null, patienceMs: 600_000, wholeMs: 600_000 };
await transport.send({ method: 'GET', base: new URL(endpoints), path: '/key', headers: {}, body: null, ...limits });
transport.close();
await server.stop();`;
  await writeFile(join(folder, 'unread.mjs'), program);
  expect((await run(process.execPath, ['unread.mjs'], { cwd: folder, timeout: 60_000 })).stderr).toBe('');
});

it('follows the store also after an error of a listener', async () => {
  const program = `import { once } from 'node:events';
import { RaftdbClient } from 'raftdb-client';
const store = new RaftdbClient('${cluster.node('node01').url}');
const flags = await store.cached('flags/');
flags.onChange(() => { throw new Error('of the listener'); });
for (const value of [1, 2]) {
  const thrown = once(process, 'uncaughtException');
  await store.put('flags/a', value);
  console.log((await thrown)[0].message, flags.get('flags/a'), flags.error);
}
await store.close();`;
  await writeFile(join(folder, 'listening.mjs'), program);
  const { stdout } = await run(process.execPath, ['listening.mjs'], { cwd: folder, timeout: 20_000 });
  expect(stdout).toBe('of the listener 1 null\nof the listener 2 null\n');
});

it.each(['mts', 'cts'])('has types for strict programs: %s', async (ending) => {
  const program = `import { RaftdbClient, hasCode } from 'raftdb-client';
import type { Item } from 'raftdb-client';
import { TestServer } from 'raftdb-client/testing';
const store = new RaftdbClient({ endpoints: ['localhost:8091'], timeoutMs: 10 });
export async function read(): Promise<Item<{ readonly url: string }> | undefined> {
  const url: string | undefined = (await store.get<{ url: string }>('db'))?.url;
  const ttl: string | undefined = url && '5s';
  await store.txn({ then: [{ op: 'put', key: 'a', value: 1, ttl }] });
  await store.lock('l', { ttl }, (held) => held.put('a', url ?? null)).catch((error: unknown) => {
    if (!hasCode(error, 'LOCKED')) throw error;
  });
  for await (const event of store.watch<number>({ initial: true })) {
    if (event.type === 'change') event.changes.map((change) => change.key);
  }
  return store.getItem('db');
}
export const tested = TestServer.start().then((server) => new RaftdbClient(server.options()));
// @ts-expect-error -- a code that there is not
hasCode(null, 'NO_SUCH_CODE');
`;
  const file = `typed.${ending}`;
  await writeFile(join(folder, file), program);
  const strict = {
    noEmit: true,
    strict: true,
    exactOptionalPropertyTypes: true,
    module: 'nodenext',
    target: 'es2022',
  };
  const compilerOptions = { ...strict, lib: ['es2023', 'dom'], types: [] };
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: [file] }));
  const checked = await run(process.execPath, [compiler, '-p', folder]).catch((error: unknown) => error);
  expect(checked).toMatchObject({ stdout: '' });
});
