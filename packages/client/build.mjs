/**
 * Builds the package into dist/.
 *
 * In Node, `import` and `require` share the CommonJS file: two builds would have two classes of each name, and `instanceof` would fail.
 */
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { spawnSync } from 'node:child_process';
import { build, transform } from 'esbuild';
import { bundledPackages, licencesOf } from '../../scripts/bundled-packages.mjs';
import { leaveOptional, nameClassesAlone } from '../../scripts/bundling.mjs';

const here = dirname(fileURLToPath(import.meta.url));
const dist = join(here, 'dist');
await rm(dist, { recursive: true, force: true });
await mkdir(dist, { recursive: true });

const common = { entryPoints: [join(here, 'src/index.ts')], bundle: true, target: 'es2022' };

/**
 * An application that is bundled as an ES module has no `require`. It is still tried first, because instrumentation such as
 * OpenTelemetry's hooks into it.
 */
const builtinsWithoutRequire = {
  name: 'builtins-without-require',
  setup({ onResolve, onLoad }) {
    const namespace = 'builtin';
    onResolve({ filter: /^node:/ }, ({ path, namespace: from }) =>
      from === namespace ? { path, external: true } : { path, namespace },
    );
    onLoad({ filter: /^/, namespace }, ({ path }) => ({
      contents: `try { module.exports = require('${path}'); } catch { module.exports = process.getBuiltinModule('${path}'); }`,
    }));
  },
};
const client = await build({
  ...common,
  platform: 'node',
  format: 'cjs',
  outfile: join(dist, 'index.js'),
  plugins: [builtinsWithoutRequire],
  metafile: true,
});
await writeFile(join(dist, 'licences.txt'), licencesOf(await bundledPackages(client.metafile, [])));

/** Has the file for browsers take the place of the one for Node. */
const forBrowsers = {
  name: 'for-browsers',
  setup({ onResolve }) {
    onResolve({ filter: /\/default-transport\.js$/ }, () => ({
      path: join(here, 'src/transport/default-transport.browser.ts'),
    }));
  },
};
await build({
  ...common,
  platform: 'browser',
  format: 'esm',
  outfile: join(dist, 'browser.mjs'),
  plugins: [forBrowsers],
});

/**
 * What `require` gets under the export condition `browser`, unless a bundler sets the condition `module` too. Jest with jsdom cannot
 * require an ES module and has no `fetch`, so it needs the Node build. Bundles have no `module.require`, and must not include that build.
 */
await writeFile(
  join(dist, 'browser-require.js'),
  `const { require: load } = module;
module.exports = typeof load === 'function' ? load.call(module, './index.js') : require('./browser.mjs');
`,
);

/** Has the server in the bundle: its modules from build/, since esbuild leaves out the types of parameters, which Nest needs. */
const withServer = {
  name: 'with-server',
  setup({ onResolve }) {
    onResolve({ filter: /\/in-memory-node\.js$/ }, () => ({
      path: join(here, '../../build/raftd/embedded/in-memory-node.js'),
    }));
  },
};

/** Replaces the modules of Node that fake timers patch. The replacements themselves import the originals. */
const withRealTime = {
  name: 'with-real-time',
  setup({ onResolve }) {
    const folder = join(here, 'src/testing/real');
    onResolve({ filter: /^(node:)?timers\/promises$/ }, () => ({ path: join(folder, 'timers-promises.ts') }));
    onResolve({ filter: /^node:timers$/ }, () => ({ path: join(folder, 'globals.ts') }));
    onResolve({ filter: /^node:perf_hooks$/ }, ({ resolveDir }) =>
      resolveDir === folder ? undefined : { path: join(folder, 'perf-hooks.ts') },
    );
  },
};
const { outputFiles, metafile } = await build({
  ...common,
  entryPoints: [join(here, 'src/testing/bundled-server.ts')],
  platform: 'node',
  format: 'cjs',
  outfile: join(dist, 'bundled-server.js'),
  // Never reached without a disk.
  external: ['better-sqlite3', 'pg', 'typeorm'],
  plugins: [withServer, withRealTime, leaveOptional],
  inject: [join(here, 'src/testing/real/globals.ts')],
  keepNames: true,
  // Jest runs files without import() in them, unless it is told to.
  supported: { 'dynamic-import': false },
  define: { 'import.meta.url': 'moduleUrl' },
  banner: { js: "const moduleUrl = require('node:url').pathToFileURL(__filename).href;" },
  write: false,
  metafile: true,
});
for (const { path, text } of nameClassesAlone(outputFiles)) {
  const { code } = await transform(text, { minify: true, target: common.target, legalComments: 'none' });
  await writeFile(path, code);
}
await writeFile(join(dist, 'testing.licences.txt'), licencesOf(await bundledPackages(metafile, [])));

// A file of its own, so that it keeps the globals of the test.
await build({
  ...common,
  entryPoints: [join(here, 'src/testing/test-server.ts')],
  platform: 'node',
  format: 'cjs',
  outfile: join(dist, 'testing.js'),
  external: ['./bundled-server.js'],
});

/**
 * The module for Nest has a build for `import` and one for `require`: since version 12 Nest itself is an ES module, which test runners
 * cannot require. Both take their classes from the client.
 */
for (const [format, ending] of [
  ['cjs', 'js'],
  ['esm', 'mjs'],
]) {
  const clientBeside = {
    name: 'client-beside',
    setup({ onResolve }) {
      onResolve({ filter: /\/(client|errors)\.js$/ }, ({ resolveDir, path }) =>
        dirname(join(resolveDir, path)) === join(here, 'src')
          ? { path: `./index.${ending}`, external: true }
          : undefined,
      );
    },
  };
  await build({
    ...common,
    entryPoints: [join(here, 'src/nestjs/index.ts')],
    platform: 'node',
    format,
    outfile: join(dist, `nestjs.${ending}`),
    external: ['@nestjs/*'],
    plugins: [clientBeside],
  });
}

const entries = { index: 'index', testing: 'testing/test-server', nestjs: 'nestjs/index' };
for (const [name, source] of Object.entries(entries)) {
  if (name !== 'nestjs') {
    const names = Object.keys(createRequire(import.meta.url)(join(dist, `${name}.js`)));
    const code = `import all from './${name}.js';\nexport const { ${names.join(', ')} } = all;\n`;
    await writeFile(join(dist, `${name}.mjs`), code);
  }
  for (const ending of ['d.ts', 'd.mts']) {
    await writeFile(join(dist, `${name}.${ending}`), `export * from './types/packages/client/src/${source}.js';\n`);
  }
}

const tsc = createRequire(import.meta.url).resolve('typescript/lib/tsc.js');
// `npm run types` checks the sources.
const { status } = spawnSync(process.execPath, [tsc, '-p', here, '--noCheck'], { stdio: 'inherit' });
if (status !== 0) {
  process.exit(status ?? 1);
}
await cp(join(here, '../../LICENSE'), join(here, 'LICENSE'));
