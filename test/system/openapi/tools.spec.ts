import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';

const env = { ...process.env, REDOCLY_TELEMETRY: 'off', REDOCLY_SUPPRESS_UPDATE_NOTICE: 'true' };
let cluster: ProcessCluster;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raftdb-openapi-'));
  cluster = await ProcessCluster.start(1);
  const { body } = await cluster.node('node01').json('/docs/openapi.json');
  await writeFile(join(folder, 'openapi.json'), JSON.stringify(body));
  await writeFile(join(folder, 'package.json'), '{"type": "module"}');
  await symlink(resolve('node_modules'), join(folder, 'node_modules'));
});

afterAll(async () => {
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

function runNode(...args: readonly string[]): Promise<string> {
  return new Promise((succeed, fail) => {
    execFile(process.execPath, args, { cwd: folder, env, timeout: 120_000 }, (error, stdout) => {
      if (error === null) {
        succeed(stdout);
      } else {
        fail(new Error(`${error.message}\n${stdout}`));
      }
    });
  });
}

test("the document passes Redocly's recommended rules without a warning", async () => {
  const script = `
    import { createConfig, lint } from '@redocly/openapi-core';
    const problems = await lint({ ref: 'openapi.json', config: await createConfig({ extends: ['recommended'] }) });
    problems.forEach(({ ruleId, message, location }) => console.log(ruleId, message, location[0].pointer));`;
  expect(await runNode('--input-type=module', '-e', script)).toBe('');
});

test('a generated client compiles in strict mode, writes, lists, locks, runs a transaction and polls a watch', async () => {
  await runNode('node_modules/openapi-typescript/bin/cli.js', 'openapi.json', '-o', 'raftdb.ts');
  await copyFile(new URL('./client-program.ts.txt', import.meta.url), join(folder, 'program.ts'));
  await runNode('node_modules/typescript/bin/tsc', '--strict', '--skipLibCheck', '--module', 'nodenext', 'program.ts');
  const script = `import { run } from './program.js'; console.log(JSON.stringify(await run(process.argv[1])));`;
  expect(JSON.parse(await runNode('--input-type=module', '-e', script, cluster.node('node01').url))).toEqual({
    keys: ['app/a b', 'app/c'],
    value: { port: 5432 },
    modRevision: 1,
    ttlMs: 3_600_000,
    succeeded: true,
    changes: [{ type: 'delete', key: 'app/c', reason: 'deleted' }],
    refusals: ['LOCKED', 'me', 400],
  });
});
