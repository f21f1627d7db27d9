/** Builds the web console into dist/ui, with the licences of its packages. Run it after bundle.mjs, which empties dist/. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { build } from 'vite';
import { licencesOf, materialsOf, packagesOf } from './bundled-packages.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const outDir = join(root, 'dist', 'ui');
const client = join(root, 'packages', 'client', 'src');

// Under another NODE_ENV, Vite would make a development build.
process.env.NODE_ENV = 'production';
const { output } = await build({
  root: join(root, 'packages', 'console'),
  base: './',
  logLevel: 'warn',
  // Vite does not apply the console's tsconfig.json if the path of the checkout has a bracket.
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  resolve: {
    alias: [
      { find: 'raftdb-client', replacement: join(client, 'index.ts') },
      { find: /^.*\/default-transport\.js$/, replacement: join(client, 'transport', 'default-transport.browser.ts') },
    ],
  },
  // The content security policy allows no data: URLs.
  build: { outDir, emptyOutDir: true, assetsInlineLimit: 0 },
});

// Compressed here, so that a node spends no time on it.
for (const { fileName, code, source = code } of output) {
  await writeFile(join(outDir, `${fileName}.br`), brotliCompressSync(source));
  await writeFile(join(outDir, `${fileName}.gzip`), gzipSync(source, { level: 9 }));
}

// The ids of virtual modules start with NUL.
const modules = output.flatMap(({ moduleIds = [] }) => moduleIds).filter((id) => !id.startsWith('\0'));
const packages = await packagesOf(modules, []);
await writeFile(join(outDir, 'licences.txt'), licencesOf(packages));
await writeFile(join(outDir, 'bundled.cdx.json'), materialsOf(packages));
