import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { endOf, startIn, withServer } from '../../../../test/support/raftctl.js';
import type { Environment, Run } from '../../../../test/support/raftctl.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';

const folder = temporaryFolder();
mkdirSync(join(folder, 'read-only'), { mode: 0o500 });
writeFileSync(join(folder, 'file'), '');

// Root may write to a read-only folder, but nobody can write below a file.
it.each(['read-only', 'missing', 'file/home'])('needs no home, and writes nothing: %s', async (home) => {
  const run = await get({ HOME: join(folder, home), TMPDIR: folder });

  expect(run).toEqual({ code: 0, out: 'blue\n', errors: '' });
  expect(readdirSync(folder, { recursive: true }).sort()).toEqual(['file', 'read-only']);
});

it('loads none of the large modules of Node.js for a request over plain HTTP', async () => {
  const report = "process.on('exit', () => process.stderr.write(JSON.stringify(process.moduleLoadList)))";
  const { errors } = await get({ NODE_OPTIONS: `--import=data:text/javascript,${encodeURI(report)}` });

  const loaded = JSON.parse(errors) as string[];
  expect(loaded).toContain('NativeModule http');
  expect(loaded.filter((name) => /undici|^NativeModule (tls|zlib|child_process)$/.test(name))).toEqual([]);
});

async function get(env: Environment): Promise<Run> {
  let run: Run = { code: null, out: '', errors: '' };
  await withServer(
    (_request, response) => response.end(JSON.stringify({ key: 'color', value: 'blue' })),
    async (endpoint) => {
      run = await endOf(startIn(folder, ['get', 'color', '--endpoints', endpoint], env));
    },
  );
  return run;
}
