/** Bundles the program into dist/raftctl.js. What only some commands need lies beside it, and is read when they run. */
import { cp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'rolldown';
import { licencesOf, packagesOf } from '../../scripts/bundled-packages.mjs';
import { lazyBuiltins } from '../../scripts/bundling.mjs';

const here = import.meta.dirname;
const dist = join(here, 'dist');
await rm(dist, { recursive: true, force: true });
// Built apart: shared chunks would be more files to load at every start of raftctl.
await bundle(join(here, 'src/job/watchdog-main.ts'));
const main = join(here, 'src/raftctl.ts');
const { output } = await bundle(main, {
  // Each file costs time, so what every command needs is in one. The entry stays out: it awaits the commands, which import this chunk.
  codeSplitting: { groups: [{ name: 'common', tags: ['$initial'], test: (id) => id !== main }] },
});
const modules = output.flatMap(({ moduleIds = [] }) => moduleIds).filter((id) => !id.startsWith('\0'));
await writeFile(join(dist, 'licences.txt'), licencesOf(await packagesOf(modules, [])));
await cp(join(here, '../../LICENSE'), join(here, 'LICENSE'));

function bundle(input, options) {
  return build({
    input,
    platform: 'node',
    // Only the ES modules of the AWS SDK can be tree-shaken.
    resolve: { mainFields: ['module', 'main'] },
    plugins: [lazyBuiltins],
    output: { dir: dist, minify: true, comments: false, ...options },
  });
}
