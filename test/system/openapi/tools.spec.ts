import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';
import { extraPath } from '../../support/extras/extras.js';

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

const values = ['text', '1.10', '[7]', '', 1.5, 0, true, false, null, [7], [], { a: { b: [null] } }, 'grüß "😀"\n'];

test.each([
  ['orval', 'orval/dist/bin/orval.mjs', []],
  ['hey-api', '@hey-api/openapi-ts/bin/run.js', ['-i', './openapi.json', '-o', 'hey-api', '--no-log-file']],
])(
  'the client of %s stores every JSON type, and reports a missing key and a failed condition',
  async (name, generator, args) => {
    const { url } = cluster.node('node01');
    const output = { target: 'orval.ts', client: 'fetch', baseUrl: url, urlEncodeParameters: true };
    await writeFile(
      join(folder, 'orval.config.mjs'),
      `export default ${JSON.stringify({ raftdb: { input: 'openapi.json', output } })}`,
    );
    await runNode(extraPath(generator), ...args);
    await copyFile(new URL(`./${name}-program.ts.txt`, import.meta.url), join(folder, `${name}-program.ts`));
    await runNode(
      'node_modules/typescript/bin/tsc',
      '--noEmit',
      '--strict',
      '--skipLibCheck',
      '--module',
      'preserve',
      `${name}-program.ts`,
    );
    const script = `import { run } from './${name}-program.ts'; console.log(JSON.stringify(await run(...JSON.parse(process.argv[1]))));`;
    const key = `${name}/a b/?#%`;
    const result = await runNode(
      '--import=tsx',
      '--input-type=module',
      '-e',
      script,
      JSON.stringify([key, values, url]),
    );
    expect(JSON.parse(result)).toEqual({
      stored: values,
      keys: [key],
      heads: [200, 404],
      missing: 'KEY_NOT_FOUND',
      failed: 'CONDITION_FAILED',
      events: ['change', 'synced'],
    });
  },
);
