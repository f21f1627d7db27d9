/**
 * Compiles the addon of better-sqlite3 where the prebuilt one does not work. src/storage/sqlite/sqlite-addon.ts chooses between the two.
 * It runs in an installed package too, so it imports nothing from the project.
 *
 *   npm run build:sqlite
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const require = createRequire(import.meta.url);
const driver = dirname(require.resolve('better-sqlite3/package.json'));
const compiled = join(driver, 'compiled', `${process.platform}-${process.arch}.node`);
const prebuilt = require(join(driver, 'lib', 'binding.js')).getPrebuildPath();

// Wherever npm finds a binding.gyp, it may run node-gyp, which fails without Python and make even if the addon is prebuilt. Our package
// bundles the driver as it is after this move.
const gypFile = join(driver, 'deps', 'binding.gyp');
if (existsSync(join(driver, 'binding.gyp'))) {
  renameSync(join(driver, 'binding.gyp'), gypFile);
}

if (!loads(compiled)) {
  // A node would prefer it to the prebuilt addon.
  rmSync(compiled, { force: true });
  if (!loads(prebuilt)) {
    // The driver's build fails in a path with a space or a bracket.
    const folder = mkdtempSync(join(tmpdir(), 'raftdb-sqlite-'));
    try {
      await compileIn(folder);
    } finally {
      rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
    }
  }
}

/**
 * Uses another process, because loading a damaged addon can crash.
 *
 * @param {string | null} addon
 * @returns {boolean}
 */
function loads(addon) {
  return addon !== null && spawnSync(process.execPath, ['--eval', 'require(process.argv[1])', addon]).status === 0;
}

/** @param {string} folder */
async function compileIn(folder) {
  console.error('Compiling SQLite, which has no prebuilt addon for this system.');
  const addonApi = dirname(require.resolve('node-addon-api', { paths: [driver] }));
  await cp(driver, folder, { recursive: true });
  await cp(gypFile, join(folder, 'binding.gyp'));
  await cp(addonApi, join(folder, 'node_modules', 'node-addon-api'), { recursive: true });
  // node-gyp includes a file of this name. Unlike CFLAGS, it also reaches Visual Studio.
  writeFileSync(join(folder, 'common.gypi'), JSON.stringify({ target_defaults: compilerSettings() }));
  // node-gyp would download the headers of Node.js even if they are installed.
  const prefix = resolve(process.execPath, '../..');
  const headers = existsSync(join(prefix, 'include', 'node', 'node_api.h')) ? { npm_config_nodedir: prefix } : {};
  const { status, stdout, stderr } = spawnSync('node-gyp rebuild --release --force_build=1 --jobs=max', {
    cwd: folder,
    env: { ...headers, ...process.env },
    shell: true,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status === 0) {
    await cp(join(folder, 'build', 'Release', 'better_sqlite3.node'), `${compiled}.partial`);
    renameSync(`${compiled}.partial`, compiled);
  } else {
    console.error(`${stdout}${stderr}
SQLite could not be compiled, so a node can store its data only in Postgres. Install a C++ compiler, make and Python 3, and
run "npm run build:sqlite" in ${process.cwd()}.`);
    process.exitCode = 1;
  }
}

/** @returns {object} Changes to the driver's build. In GYP, a name that ends in `!` removes items from a list. */
function compilerSettings() {
  const unused = ['FTS3', 'FTS4', 'FTS5', 'GEOPOLY', 'RTREE'].map((extension) => `SQLITE_ENABLE_${extension}`);
  return {
    'defines!': unused,
    // -O1 is the lowest level that does not slow down writes (`bench -- cost`). The analysis for -Wall would take longer than the rest.
    'cflags!': ['-O3', '-Wall', '-Wextra'],
    cflags: ['-O1'],
    'cflags_cc!': ['-flto'],
    'ldflags!': ['-flto'],
  };
}
