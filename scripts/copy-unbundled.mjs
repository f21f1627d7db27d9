/**
 * Copies the packages that dist/ loads at run time into FOLDER/node_modules, for the image and the archive. All other
 * `dependencies` are inside the bundle.
 *
 *   node scripts/copy-unbundled.mjs FOLDER
 */
import { cp, readFile } from 'node:fs/promises';
import { basename, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unbundled } from './bundling.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The compiled module runs without its sources, object files and installer. */
const sqlite = {
  module: 'node_modules/better-sqlite3/build/Release/better_sqlite3.node',
  unneeded: ['binding.gyp', 'build', 'deps', 'src'].map((each) => join(root, 'node_modules/better-sqlite3', each)),
  installer: 'prebuild-install',
};

const [, , target] = process.argv;
if (target === undefined) {
  throw new Error('usage: node scripts/copy-unbundled.mjs FOLDER');
}
const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'));
// A nested package is copied on its own, if it is needed.
const filter = (path) => basename(path) !== 'node_modules' && !sqlite.unneeded.includes(path);
for (const path of neededPackages()) {
  await cp(join(root, path), join(target, path), { recursive: true, filter });
}
await cp(join(root, sqlite.module), join(target, sqlite.module));

/** @returns {Set<string>} Paths such as node_modules/pg: the unbundled packages and their transitive dependencies. */
function neededPackages() {
  const found = new Set(unbundled.map((name) => locate(name, '')));
  for (const path of found) {
    for (const dependency of Object.keys(packages[path].dependencies ?? {})) {
      if (dependency !== sqlite.installer) {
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
