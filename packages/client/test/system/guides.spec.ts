import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { makeCertificates } from '../../../../src/raftd/subcommands/make-certificates.js';
import { startNode } from '../../../../src/index.js';
import { freePorts } from '../../../../test/support/ports.js';
import { blocksOf, commandsOf, readPage } from '../../../../test/support/documented-commands.js';
import type { NodeProcess } from '../../../../test/support/cluster/node-process.js';
import { describeIf, hasProgram, itWith } from '../../../../test/support/optional.js';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { nestCompilerOptions } from '../support/nest-compiler-options.js';

/** The files that each guide's TypeScript blocks are saved as. documented-recipes.spec.ts runs the tests among them. */
const sources = {
  configuration: ['schema', 'app.module', 'publish-schema'],
  'locks-and-jobs': ['app.module'],
  'service-registry': ['app.module'],
};
const compilerOptions = { ...nestCompilerOptions, isolatedModules: true };
const itWithCurl = itWith('curl');
const replicas: { readonly child: ChildProcess; readonly exit: Promise<unknown> }[] = [];

let folder: string;
let cluster: ProcessCluster;
let node: NodeProcess;
let ports: readonly number[];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-guides-'));
  cluster = await ProcessCluster.start(1);
  node = cluster.node('node01');
  ports = await freePorts(2);
  await symlink(resolve('node_modules'), join(folder, 'node_modules'));
  await save('package.json', '{"type": "module"}');
  await save('tsconfig.json', JSON.stringify({ compilerOptions }));
  await save('raftctl', `#!/bin/sh\nexec node '${resolve('packages/cli/dist/raftctl.js')}' "$@"`);
  // Express, Nest's default, is not a dependency of this repository.
  const [documented = '', connection = ''] = blocksOf(pageOf('set-up'), { language: 'ts' });
  const main = `import { FastifyAdapter } from '@nestjs/platform-fastify';
    ${documented.replace('(AppModule)', '(AppModule, new FastifyAdapter())')}
    process.send?.('listening');`;
  for (const [guide, names] of Object.entries(sources)) {
    const blocks = blocksOf(pageOf(guide), { language: 'ts' }).filter((block) => !block.includes('@nestjs/testing'));
    expect(blocks).toHaveLength(names.length);
    await Promise.all(names.map((name, index) => save(`${guide}/${name}.ts`, blocks[index] ?? '')));
    await save(`${guide}/main.ts`, main);
    await save(`${guide}/connection.ts`, connection);
  }
  await save('readme/app.module.ts', blocksOf('README.md', { language: 'ts' }).join());
  await save('readme/main.ts', main);
  await shell('node node_modules/typescript/lib/tsc.js >&2');
});

afterEach(stopReplicas);

afterAll(async () => {
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

itWithCurl('configuration: publish, apply, catch a typo, promote, review and undo', async () => {
  const page = pageOf('configuration');
  const [publish = '', apply = '', check = '', corrected = '', promote = '', review = '', undo = ''] = commandsOf(page);
  const [flags = '', rollout = ''] = blocksOf(page, { language: 'yaml' });
  const untilShows = (maintenance: boolean, percent: number) =>
    untilPrints('curl localhost:3000/price', new RegExp(`"open":${!maintenance},"price":${100 - percent}\\}`));
  await Promise.all([save('flags.yaml', flags), save('rollout.yaml', rollout)]);
  await startReplicas('configuration', 1);
  await untilShows(false, 0);

  await shell(publish.replace('npm run build\nnode dist', 'node configuration'));
  await shell(apply);
  await untilShows(false, 10);

  for (const command of [check, corrected]) {
    await expect(shell(command)).rejects.toMatchObject({ code: 4, stderr: expect.stringContaining('precent') });
  }
  await save('rollout.yaml', rollout.replace('precent', 'percent'));
  await shell(corrected);
  expect(await shell(promote)).toContain('~ discount.percent: 10 -> 50');
  await untilShows(false, 50);

  const history = await shell(review);
  expect(history).toMatch(/changed.*maintenance: false -> true.*changed.*10 -> 50.*created/s);
  await untilShows(true, 50);
  await shell(undo.replace('REVISION', String(/\d+(?=: created)/.exec(history))));
  await untilShows(false, 10);
});

it('locks and jobs: two replicas run the job once', async () => {
  const [request = '', inspect = '', lock = ''] = commandsOf(pageOf('locks-and-jobs'));
  await startReplicas('locks-and-jobs', 2);
  await untilPrints('raftctl jobs', /jobs\/nightly .* not run yet/);
  await shell(request);
  await untilPrints('raftctl jobs --check', /succeeded, manual/);
  expect((await shell(inspect)).match(/\{.*\}/g)).toEqual([expect.stringMatching(/^\{"dueAt":".*Z","by":\d+\}$/)]);
  expect(await shell(lock)).toBe('migrating\n');
});

itWithCurl('service registry: calls reach both replicas, which deregister at shutdown', async () => {
  await startReplicas('service-registry', 2);
  await untilPrints(commandsOf(pageOf('service-registry')).join('\n'), /http:.*http:.*\n(\d+)\n(?!\1\n)\d+\n$/s);
  await stopReplicas();
  expect((await node.json('/key?prefix=services/')).body).toMatchObject({ items: [] });
});

describeIf(hasProgram('curl') && hasProgram('python3'))('with TLS and the token of docs/operations/machines.md', () => {
  const page = 'docs/operations/machines.md';
  const heading = 'Connect an application';
  let secure: Awaited<ReturnType<typeof startNode>>;
  let asAdmin: string;
  let application: NodeJS.ProcessEnv;

  beforeAll(async () => {
    await makeCertificates({ hosts: ['localhost'], folder: join(folder, 'tls') });
    const rootTokenFile = join(folder, 'root-token');
    await writeFile(rootTokenFile, '0123456789abcdef'.repeat(4), { mode: 0o600 });
    const haddr = `localhost:${String((await freePorts(1))[0])}`;
    secure = await startNode({ haddr, tlsDir: join(folder, 'tls/localhost'), rootTokenFile });
    asAdmin = `export RAFTDB_ENDPOINTS=${secure.url} RAFTDB_CACERT=tls/ca.crt RAFTDB_TOKEN_FILE=root-token\n`;
    await shell(`${asAdmin}${commandsOf(page, heading).join()}\ncp tls/ca.crt .`);
    const variables = blocksOf(page, { language: 'text', heading })
      .join()
      .matchAll(/(\w+)=(\S+)/g);
    application = Object.fromEntries([...variables].map(([, name = '', value]) => [name, value]));
    application.RAFTDB_ENDPOINTS = secure.url;
  });

  afterAll(() => secure.stop());

  it('the script publishes the schema, and prints warnings', async () => {
    const output = await shell(`${asAdmin}echo 'writeOnly: true' | raftctl schema set staging/flags -
      node configuration/publish-schema.js 2>&1
      raftctl schema list`);
    expect(output).toMatch(/stop concealing.*production\/flags/s);
  });

  it('the configuration reaches Nest, and Python through the proxy', async () => {
    await startReplicas('configuration', 1, application);
    await shell(`${asAdmin}raftctl config set production/flags discount.percent 30 --json`);
    await untilPrints('curl localhost:3000/price', /"price":70/);
    const [port = 0] = await freePorts(1);
    const args = [resolve('packages/cli/dist/raftctl.js'), 'proxy', '--listen', `127.0.0.1:${port}`];
    const child = spawn(process.execPath, args, { cwd: folder, env: application });
    replicas.push({ child, exit: once(child, 'exit') });
    await once(child.stderr, 'data');
    const read = `print(Store("http://127.0.0.1:${port}").call("GET", "/key/production/flags"))`;
    await save('read.py', `${readPage('examples/python/raftdb.py')}${read}`);
    expect(await shell('python3 read.py')).toBe("{'production/flags': {'discount': {'percent': 30}}}\n");
  });

  it('the job runs', async () => {
    await startReplicas('locks-and-jobs', 1, application);
    await untilPrints(`${asAdmin}raftctl jobs`, /jobs\/nightly/);
    await shell(`${asAdmin}raftctl jobs run jobs/nightly`);
    await untilPrints(`${asAdmin}raftctl jobs`, /succeeded, manual/);
  });

  it('a replica registers', async () => {
    await startReplicas('service-registry', 1, application);
    await untilPrints('curl localhost:3000/call', /^\d+\n$/);
  });
});

itWithCurl('service registry: no call fails while a crashed replica is still listed', async () => {
  await startReplicas('service-registry', 2);
  const [survivor, crashed] = replicas;
  await untilPrints('curl localhost:3000/call', new RegExp(`^${String(crashed?.child.pid)}\n$`));
  crashed?.child.kill('SIGKILL');
  await crashed?.exit;
  const output = await shell('for call in 1 2 3 4; do curl localhost:3000/call; done');
  expect(output).toBe(`${String(survivor?.child.pid)}\n`.repeat(4));
});

it.each([
  [
    'etcd',
    {
      header: { cluster_id: 1, member_id: 1, revision: 2, raft_term: 2 },
      kvs: [{ key: btoa('etcd'), value: btoa('10') }],
      count: 1,
    },
  ],
  ['consul', [{ key: 'consul', flags: 0, value: btoa('10') }]],
])('moving: an export of %s arrives as JSON values', async (key, exported) => {
  await save('keys.json', JSON.stringify(exported));
  expect(await shell(commandsOf(pageOf('moving-from-etcd-or-consul')).at(-1) ?? '')).toContain(key);
  expect((await node.json(`/key/${key}`)).body).toEqual({ [key]: 10 });
});

itWithCurl('the example of docs/reference/retries.md writes with an expiry', async () => {
  expect(await shell(commandsOf('docs/reference/retries.md', 'Late requests').join('\n'))).toContain('"revision":');
});

itWithCurl('the schema of docs/reference/schemas.md refuses its example', async () => {
  expect(await shell(commandsOf('docs/reference/schemas.md').join('\n'))).toContain('"rule":"maximum"');
});

it('the application of the README runs its job with the live settings', async () => {
  await shell('raftctl config set production/settings currency CHF');
  await startReplicas('readme', 1);
  await untilPrints('raftctl jobs', /jobs\/report/);
  await shell('raftctl jobs run jobs/report');
  await untilPrints('raftctl get reports/last || true', /"currency":"CHF"/);
});

it('secrets: a concealed password is rotated without being printed', async () => {
  const rotate = /^ +(raftctl config get .*)$/m.exec(readPage(pageOf('secrets')))?.[1] ?? '';
  await save('new-login.yaml', 'user: app_b\npassword: second\n');
  expect(await shell([...commandsOf(pageOf('secrets'), 'Concealed values'), rotate].join('\n'))).not.toMatch(
    /first|second/,
  );
  expect(await shell('raftctl get secrets/db')).toBe('{"password":"second","user":"app_b"}\n');
});

function pageOf(guide: string): string {
  return `docs/guides/${guide}.md`;
}

function withRealAddresses(text: string): string {
  return text
    .replace(/localhost:8091(,localhost:809\d)*/g, node.url)
    .replace(/localhost:300(\d)\b/g, (_, index: string) => `localhost:${String(ports[Number(index)])}`);
}

async function save(name: string, text: string): Promise<void> {
  await mkdir(dirname(join(folder, name)), { recursive: true });
  await writeFile(join(folder, name), withRealAddresses(text), { mode: 0o755 });
}

async function shell(script: string): Promise<string> {
  const env = { PATH: `${folder}:${process.env.PATH ?? ''}`, HOME: folder, RAFTDB_ENDPOINTS: node.url };
  return (await promisify(execFile)('sh', ['-ec', withRealAddresses(script)], { cwd: folder, env })).stdout;
}

/** Replicas learn of a change by a watch, shortly after the write. */
function untilPrints(script: string, expected: RegExp): Promise<void> {
  return node.until(async () => expected.test(await shell(script)), `showing ${String(expected)}`);
}

async function startReplicas(guide: string, count: number, env: NodeJS.ProcessEnv = {}): Promise<void> {
  for (const port of ports.slice(0, count)) {
    const child = spawn(process.execPath, [`${guide}/main.js`], {
      cwd: folder,
      env: { ...env, PORT: String(port) },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    const exit = once(child, 'exit');
    replicas.push({ child, exit });
    expect(await Promise.race([once(child, 'message'), exit])).toContain('listening');
  }
}

async function stopReplicas(): Promise<void> {
  replicas.forEach(({ child }) => child.kill());
  await Promise.all(replicas.splice(0).map(({ exit }) => exit));
}
