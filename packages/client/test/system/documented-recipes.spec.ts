import { execFile } from 'node:child_process';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { patientRequests, ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { blocksOf } from '../../../../test/support/documented-commands.js';
import { nestCompilerOptions } from '../support/nest-compiler-options.js';

const timeout = 240_000;

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-recipes-'));
  await symlink(resolve('node_modules'), join(folder, 'node_modules'));
  await writeFile(join(folder, 'package.json'), '{"type": "module"}');
});

afterEach(() => rm(folder, { recursive: true, force: true }));

/** @returns Both outputs. A failure shows them too. */
async function run(program: string, ...args: string[]): Promise<string> {
  const env = { PATH: `${folder}:${process.env.PATH ?? ''}`, HOME: folder };
  const { stdout, stderr } = await promisify(execFile)(program, args, { cwd: folder, env, timeout }).catch(
    (error: unknown) => {
      throw new Error(`${String(error)}\n${(error as { readonly stdout: string }).stdout}`);
    },
  );
  return stdout + stderr;
}

it('compiles the nightly job, and passes its tests without a cluster', async () => {
  const files = ['app.module.ts', 'nightly-job.spec.ts', 'main.ts', 'connection.ts'];
  const blocks = ['guides/locks-and-jobs', 'guides/set-up'].flatMap((page) =>
    blocksOf(`docs/${page}.md`, { language: 'ts' }),
  );
  expect(blocks).toHaveLength(files.length);
  await Promise.all(files.map((file, index) => writeFile(join(folder, file), blocks[index] ?? '')));
  const globals = ['it', 'expect'].map((name) => `declare const ${name}: typeof import('@jest/globals').${name};`);
  await writeFile(join(folder, 'globals.d.ts'), globals.join('\n'));
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: nestCompilerOptions }));
  await run('node', 'node_modules/typescript/lib/tsc.js');
  const config = JSON.stringify({ transform: {}, testMatch: ['**/*.spec.js'], cacheDirectory: join(folder, 'cache') });
  const output = await run('node', '--experimental-vm-modules', 'node_modules/jest/bin/jest.js', '--config', config);
  expect(output).toMatch(/Tests: +2 passed, 2 total/);
  expect(output).not.toContain('did not exit');
});

it('runs the patterns', async () => {
  const [semaphore, tenants, counter, seats] = blocksOf('docs/guides/patterns.md', { language: 'js' });
  const program = `import { once } from 'node:events';
    import { RaftdbClient } from 'raftdb-client';
    import { TestServer } from 'raftdb-client/testing';
    const server = await TestServer.start();
    const store = new RaftdbClient(server.options());
    const times = (count, work) => Promise.all(Array.from({ length: count }, work));

    let [calls, callsMax, open] = [0, 0];
    const allowed = new Promise((resolve) => (open = resolve));
    const callPartner = async () => {
      callsMax = Math.max(callsMax, ++calls);
      if (calls === 3) open();
      await allowed;
      await store.put('partner', calls);
      calls -= 1;
    };
    await times(9, async () => { ${String(semaphore)} });

    const tenants = ['acme', 'globex'];
    const serve = (tenant, signal) => once(signal, 'abort');
    ${String(tenants)}
    for (const tenant of tenants) {
      for await (const holder of store.followHolder('locks/tenants/' + tenant)) if (holder) break;
    }

    await times(10, async () => { ${String(counter)} });
    await store.put('seats/concert', 5);
    await times(4, () => (async () => { ${String(seats)} })().catch(() => undefined));
    console.log(callsMax, await store.get('counters/orders'), await store.get('seats/concert'));
    await store.close();
    await server.stop();`;
  expect(await run('node', '--input-type=module', '--eval', program)).toBe('3 10 1\n');
});

it('limits the rate of a script', async () => {
  const [curl = ''] = blocksOf('docs/guides/patterns.md', { language: 'sh' });
  const cluster = await ProcessCluster.start(1, patientRequests);
  try {
    const { url } = cluster.node('node01');
    const call = `${curl.replace('localhost:8091', url)} >/dev/null 2>&1; printf '%s ' $?`;
    expect(await run('sh', '-c', `for n in 1 2 3 4 5 6; do ${call}; done`)).toBe('0 0 0 0 0 22 ');
  } finally {
    await cluster.destroy();
  }
});
