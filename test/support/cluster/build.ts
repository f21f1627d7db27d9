import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder that holds package.json. */
export const projectFolder = fileURLToPath(new URL('../../../', import.meta.url));

/** The program of a node. */
export const mainFile = join(projectFolder, 'dist', 'main.js');

/** What dist/ is made from. */
const sourceFolders = ['src', 'packages/client/src', 'packages/console/src'];
const buildFiles = [
  '.swcrc',
  'package.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'nest-cli.json',
  'packages/console/index.html',
  'scripts/build-console.mjs',
  'scripts/bundle.mjs',
  'scripts/bundled-packages.mjs',
  'scripts/compile.mjs',
  'scripts/declare-types.mjs',
];

/**
 * Builds dist/ where it is missing or older than its sources; its output appears only when it fails.
 *
 * @throws Error when the build fails.
 */
export function buildWhereStale(say: (line: string) => void): void {
  if (isUpToDate()) {
    return;
  }
  say('Building ...');
  // On Windows npm is a script, which only a shell can run.
  const shell = process.platform === 'win32';
  const build = spawnSync('npm', ['run', '--silent', 'build'], { cwd: projectFolder, encoding: 'utf8', shell });
  if (build.status !== 0) {
    throw new Error(`The build failed.\n${build.stdout}${build.stderr}`.trimEnd(), { cause: build.error });
  }
}

function isUpToDate(): boolean {
  const built = statSync(mainFile, { throwIfNoEntry: false });
  if (built === undefined) {
    return false;
  }
  const sources = sourceFolders
    .flatMap((folder) => readdirSync(join(projectFolder, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && !entry.name.endsWith('.spec.ts'))
    .map((entry) => join(entry.parentPath, entry.name));
  return [...sources, ...buildFiles.map((name) => join(projectFolder, name))].every(
    (file) => statSync(file).mtimeMs <= built.mtimeMs,
  );
}
