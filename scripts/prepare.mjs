// Builds after `npm ci`, so that the program of `bin` runs, and before `npm pack`, so that a package matches its sources. An
// installation without the development packages has no compiler, and brings dist/ along.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

markDriverAsPrebuilt();
if (hasCompiler()) {
  // Not by `npm run build`: under `npm link` that would look for the script in another folder.
  await runInOrder(['scripts/compile.mjs']);
  await Promise.all([
    runInOrder(['scripts/bundle.mjs', 'scripts/build-console.mjs', 'scripts/declare-types.mjs']),
    // An image has the server alone.
    runInOrder(['packages/client/build.mjs', 'packages/cli/build.mjs'].filter(existsSync)),
  ]);
}

/**
 * Without `"gypfile": false` in the lock file, `npm ci` runs node-gyp for SQLite's driver, which fails without Python and make. npm
 * drops that field whenever it writes the file.
 */
function markDriverAsPrebuilt() {
  const file = 'package-lock.json';
  const lock = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const driver = lock.packages?.['node_modules/better-sqlite3'];
  if (driver !== undefined && driver.gypfile !== false) {
    driver.gypfile = false;
    writeFileSync(file, `${JSON.stringify(lock, null, 2)}\n`);
  }
}

/** @returns {boolean} */
function hasCompiler() {
  try {
    import.meta.resolve('@nestjs/cli/bin/nest.js');
    return true;
  } catch {
    return false;
  }
}

/** @param {string[]} scripts */
async function runInOrder(scripts) {
  for (const script of scripts) {
    const [code] = await once(spawn(process.execPath, [script], { stdio: 'inherit' }), 'exit');
    if (code !== 0) {
      throw new Error(`${script} failed`);
    }
  }
}
