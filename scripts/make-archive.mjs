/**
 * Makes raftdb-VERSION-linux-ARCH.tar.gz from a built checkout: the programs with the Node that runs this script and the packages that
 * they need, for machines that have neither Node nor a compiler. The same checkout gives the same bytes again.
 *
 *   node scripts/make-archive.mjs [--to .] [--without-raftctl]
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { copyFile, cp, mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';

const run = promisify(execFile);
const root = fileURLToPath(new URL('..', import.meta.url));
const client = join(root, 'packages', 'cli');

const { values } = parseArgs({
  options: { to: { type: 'string', default: '.' }, 'without-raftctl': { type: 'boolean', default: false } },
});
const { version, scripts } = await readJson(join(root, 'package.json'));
await check();

const name = `raftdb-${version}-linux-${process.arch}`;
const file = resolve(values.to, `${name}.tar.gz`);
const scratch = await mkdtemp(join(tmpdir(), 'raftdb-archive-'));
try {
  await fill(join(scratch, name));
  await mkdir(dirname(file), { recursive: true });
  await pack(scratch);
} finally {
  await rm(scratch, { recursive: true, force: true });
}
const digest = createHash('sha256');
await pipeline(createReadStream(file), digest);
console.log(`${file}\n${(await stat(file)).size} bytes\nsha256 ${digest.digest('hex')}`);

/** @throws where the archive would lack something, or not run elsewhere. */
async function check() {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) {
    throw new Error(`there are archives for Linux on x64 and arm64, not for ${process.platform} on ${process.arch}`);
  }
  const shared = Object.entries(process.config.variables).filter(
    ([key, value]) => /^node_shared/.test(key) && value === true,
  );
  if (shared.length > 0) {
    throw new Error(`${process.execPath} needs libraries of this machine: run this script with a Node from nodejs.org`);
  }
  if (!existsSync(join(root, 'dist', 'main.js'))) {
    throw new Error('dist/ is missing: run npm run build');
  }
  if (values['without-raftctl']) {
    return;
  }
  if (!existsSync(join(client, 'dist', 'raftctl.js'))) {
    throw new Error('packages/cli/dist/raftctl.js is missing: run npm run build:packages, or add --without-raftctl');
  }
}

async function fill(folder) {
  const lib = join(folder, 'lib');
  await mkdir(join(folder, 'bin'), { recursive: true });
  await cp(join(root, 'dist'), join(lib, 'dist'), { recursive: true });
  await copyFile(join(root, 'package.json'), join(lib, 'package.json'));
  await copyFile(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  await copyFile(licenceOfNode(), join(folder, 'LICENSE.node'));
  await copyNode(join(lib, 'node'));
  await run(process.execPath, [join(root, 'scripts', 'copy-unbundled.mjs'), lib]);
  const nodeOptions = scripts['start:prod'].split(' ').slice(1, -1).join(' ');
  await writeProgram(join(folder, 'bin', 'raftd'), `${nodeOptions} "$lib/dist/main.js"`);
  if (!values['without-raftctl']) {
    // It reads its version beside its folder, as it does in its own package.
    await cp(join(client, 'dist'), join(lib, 'raftctl', 'dist'), { recursive: true });
    await copyFile(join(client, 'package.json'), join(lib, 'raftctl', 'package.json'));
    await writeProgram(join(folder, 'bin', 'raftctl'), '"$lib/raftctl/dist/raftctl.js"');
  }
}

/** Beside the folder of Node's program, or where the packages of Debian have it. */
function licenceOfNode() {
  const places = [resolve(process.execPath, '../../LICENSE'), '/usr/share/doc/nodejs/LICENSE'];
  const found = places.find((place) => existsSync(place));
  if (found === undefined) {
    throw new Error(`the licence of Node is not in ${places.join(' nor in ')}`);
  }
  return found;
}

/** Without the names that only a debugger reads, where there is a program that removes them. */
async function copyNode(to) {
  try {
    await run('strip', ['-o', to, process.execPath]);
  } catch (error) {
    if (error.code !== 'ENOENT') {
      throw error;
    }
    await copyFile(process.execPath, to);
  }
}

/** Finds its files through links to it, and becomes Node, so that signals reach that. */
async function writeProgram(path, words) {
  const lines = [
    '#!/bin/sh',
    'program=$(readlink -f "$0")',
    'lib=${program%/bin/*}/lib',
    `exec "$lib/node" ${words} "$@"`,
  ];
  await writeFile(path, `${lines.join('\n')}\n`, { mode: 0o755 });
}

/** Order, owner, rights and times are always the same; the time is the one that npm gives to packed files. */
async function pack(folder) {
  const same =
    '--format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime=1985-10-26T08:15Z';
  const compressed = '--use-compress-program=gzip --no-name';
  await run('tar', ['--create', ...same.split(' '), compressed, '--file', file, '--directory', folder, name]);
}

async function readJson(path) {
  return JSON.parse(await readFile(path, 'utf8'));
}
