/**
 * Bundles the modules that the compiler left in build/, with the packages that they use, into the few files of dist/:
 * opening two thousand files was most of a start, and the image and the archive need no package that is in there.
 *
 *   node scripts/bundle.mjs [--from build] [--to dist] [--with FILE]...
 *
 * --with   a module beside those of the program that meets in its process the same modules as they do
 */
import { copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename, dirname, extname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { bundledPackages, licencesOf, materialsOf } from './bundled-packages.mjs';
import { leaveOptional, nameClassesAlone, requireBanner, unbundled } from './bundling.mjs';

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: 'build' },
    to: { type: 'string', default: 'dist' },
    with: { type: 'string', multiple: true, default: [] },
  },
});

/** Files for browsers, which the explorer of the API reads from a folder of their own. */
const explorer = {
  from: dirname(createRequire(import.meta.url).resolve('swagger-ui-dist/package.json')),
  files: [
    'swagger-ui.css',
    'swagger-ui-bundle.js',
    'swagger-ui-standalone-preset.js',
    'favicon-16x16.png',
    'favicon-32x32.png',
  ],
};

/** Places in packages that look for another package by themselves, which would not be found, or found a second time. */
const rewrites = [
  {
    file: /@nestjs[\\/]swagger[\\/].*[\\/]swagger-ui\.js$/,
    from: "require('swagger-ui-dist/absolute-path.js')()",
    to: "require('node:url').fileURLToPath(new URL('./explorer', import.meta.url))",
  },
];

const rewritten = new Set();
const rewrite = {
  name: 'rewrite',
  setup({ onLoad }) {
    for (const { file, from, to } of rewrites) {
      onLoad({ filter: file }, async ({ path }) => {
        const parts = (await readFile(path, 'utf8')).split(from);
        if (parts.length !== 2) {
          throw new Error(`${path} does not require as it did`);
        }
        rewritten.add(file);
        return { contents: parts.join(to) };
      });
    }
  },
};

await rm(values.to, { recursive: true, force: true });
const { outputFiles, metafile } = await build({
  entryPoints: {
    main: join(values.from, 'main.js'),
    index: join(values.from, 'index.js'),
    'worker-host': join(values.from, 'storage', 'sqlite', 'worker-host.js'),
    'validation-worker': join(values.from, 'services', 'validation', 'validation-worker.js'),
    ...Object.fromEntries(values.with.map((file) => [basename(file, extname(file)), file])),
  },
  outdir: values.to,
  bundle: true,
  // Restoring, recovering and Postgres are files of their own, which most processes never open.
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  // Only development tools install these two. `debug` works without the first, and Nest's TCP transport without the second.
  external: [...unbundled, 'supports-color', '@grpc/grpc-js'],
  plugins: [leaveOptional, rewrite],
  keepNames: true,
  write: false,
  metafile: true,
  // Node reads them only with --enable-source-maps.
  sourcemap: 'linked',
  sourcesContent: false,
  legalComments: 'external',
  banner: requireBanner,
  logLevel: 'warning',
});

if (rewritten.size !== rewrites.length) {
  throw new Error('a package that looks for another one by itself has its file elsewhere than it had');
}
await mkdir(values.to, { recursive: true });
for (const { path, text } of nameClassesAlone(outputFiles)) {
  await writeFile(path, text);
}

await mkdir(join(values.to, 'explorer'));
for (const file of explorer.files) {
  await copyFile(join(explorer.from, file), join(values.to, 'explorer', file));
}

const packages = await bundledPackages(metafile, [explorer.from]);
await writeFile(join(values.to, 'licences.txt'), licencesOf(packages));
await writeFile(join(values.to, 'bundled.cdx.json'), materialsOf(packages));
