/** Bundles the program into dist/raftctl.js. What only some commands need lies beside it, and is read when they run. */
import { cp, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { bundledPackages, licencesOf } from '../../scripts/bundled-packages.mjs';

const here = dirname(fileURLToPath(import.meta.url));
const dist = join(here, 'dist');
await rm(dist, { recursive: true, force: true });
const common = { outdir: dist, bundle: true, platform: 'node', format: 'esm', target: 'node26', minify: true };
// Built apart: shared chunks would be more files to load at every start of raftctl.
await build({ ...common, entryPoints: [join(here, 'src/job/watchdog-main.ts')] });
const { metafile } = await build({
  ...common,
  entryPoints: { raftctl: join(here, 'src/raftctl.ts') },
  splitting: true,
  // Only the ES modules of the AWS SDK can be tree-shaken.
  mainFields: ['module', 'main'],
  metafile: true,
  legalComments: 'none',
  // CommonJS packages require modules of Node.
  banner: {
    js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
  },
});
await writeFile(join(dist, 'licences.txt'), licencesOf(await bundledPackages(metafile, [])));
await cp(join(here, '../../LICENSE'), join(here, 'LICENSE'));
