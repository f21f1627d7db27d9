/**
 * Copies the packages that dist/ loads at run time into FOLDER/node_modules, for the image and the archive. All other
 * `dependencies` are inside the bundle.
 *
 *   node scripts/copy-unbundled.mjs FOLDER
 */
import { cp, readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unbundled } from './bundling.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** SQLite's driver runs without its sources, the headers that those need, and the addons of other systems. */
const driver = join(root, 'node_modules', 'better-sqlite3');
const driverHeaders = 'node-addon-api';
const unneeded = ['binding.gyp', 'build', 'deps', 'src', 'prebuilds'].map((each) => join(driver, each));
const prebuilt = createRequire(import.meta.url)(join(driver, 'lib', 'binding.js')).getPrebuildPath();

const [, , target] = process.argv;
if (target === undefined) {
  throw new Error('usage: node scripts/copy-unbundled.mjs FOLDER');
}
const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'));
// A nested package is copied on its own, if it is needed.
const filter = (path) => basename(path) !== 'node_modules' && !unneeded.includes(path);
for (const path of neededPackages()) {
  await cp(join(root, path), join(target, path), { recursive: true, filter });
}
if (prebuilt !== null) {
  await cp(prebuilt, join(target, 'node_modules', 'better-sqlite3', 'prebuilds', basename(prebuilt)));
}

/** @returns {Set<string>} Paths such as node_modules/pg: the unbundled packages and their transitive dependencies. */
function neededPackages() {
  const found = new Set(unbundled.map((name) => locate(name, '')));
  for (const path of found) {
    for (const dependency of Object.keys(packages[path].dependencies ?? {})) {
      if (dependency !== driverHeaders) {
        found.add(locate(dependency, path));
      }
    }
  }
  return found;
}

/**
 * @param {string} dependency
 * @param {string} importer - The path of a package, empty for the project.
 * @returns {string} The path to which Node resolves the dependency.
 */
function locate(dependency, importer) {
  const path = posix.join(importer, 'node_modules', dependency);
  return path in packages ? path : locate(dependency, importer.replace(/(^|\/)node_modules\/(@[^/]+\/)?[^/]+$/, ''));
}
