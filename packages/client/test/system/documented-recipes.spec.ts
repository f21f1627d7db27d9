import { execFile } from 'node:child_process';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { freePorts } from '../../../../test/support/ports.js';
import { blocksOf, commandsOf } from '../../../../test/support/documented-commands.js';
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

it('sets up the secured cluster of docs/operations/security.md, and manages its tokens as docs/operations/tokens.md says', async () => {
  for (const [name, file] of Object.entries({ raftd: 'dist/main.js', raftctl: 'packages/cli/dist/raftctl.js' })) {
    await writeFile(join(folder, name), `#!/bin/sh\nexec node '${resolve(file)}' "$@"\n`, { mode: 0o755 });
  }
  await writeFile(join(folder, 'client.js'), blocksOf('docs/operations/security.md', { language: 'js' }).join('\n'));
  const documented = ['8091', '8092', '8093', '8081', '8082', '8083'];
  const ports = await freePorts(documented.length);
  const steps = [
    "trap 'kill -9 $(jobs -p); wait' EXIT",
    ...commandsOf('docs/operations/security.md'),
    'echo "client: $(node client.js)"',
    ...commandsOf('docs/operations/tokens.md'),
  ];
  await writeFile(
    join(folder, 'steps.sh'),
    steps.join('\n').replace(/\b80[89]\d\b/g, (port) => String(ports[documented.indexOf(port)])),
  );
  const output = await run('bash', '-e', 'steps.sh');
  expect(output).toMatch(
    /"billing\/7":"paid".*"FORBIDDEN".*"UNAUTHENTICATED".*client: paid\n.*reports\/.*"hasRootToken":true/s,
  );
});

it('compiles the nightly job, and passes its tests without a cluster', async () => {
  const files = ['app.module.ts', 'nightly-job.spec.ts', 'main.ts'];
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
