/**
 * Jest loads every module again for each spec file, and Nest with its dependencies has over a thousand. The unit and
 * integration tiers take them from a bundle instead, as the built server does.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { leaveOptional, nameClassesAlone, requireBanner, unbundled } from '../../../scripts/bundling.mjs';

const root = join(import.meta.dirname, '..', '..', '..');
const ofNest = ['common', 'config', 'core', 'microservices', 'platform-fastify', 'swagger', 'testing'];
const packages = [
  ...ofNest.map((name) => `@nestjs/${name}`),
  '@nestjs/microservices/listener-metadata-explorer.js',
  'zod',
];

// npm describes what is installed in node_modules/.package-lock.json.
const inputs = [
  import.meta.filename,
  join(root, 'scripts/bundling.mjs'),
  join(root, 'node_modules/.package-lock.json'),
];
const digest = createHash('sha256')
  .update(Buffer.concat(inputs.filter(existsSync).map((file) => readFileSync(file))))
  .digest('hex');
const folder = join(root, 'node_modules', '.cache', `nest-${digest.slice(0, 16)}`);

/** For Jest's `moduleNameMapper`. */
export const bundledNest = Object.fromEntries(
  packages.map((name) => [`^${name}$`, join(folder, `${basename(name)}.js`)]),
);

/** For Jest's `globalSetup`. */
export default async function bundleNest() {
  if (existsSync(folder)) {
    return;
  }
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: Object.fromEntries(packages.map((name) => [basename(name), name])),
    outdir: folder,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    external: unbundled,
    plugins: [leaveOptional],
    keepNames: true,
    // Fastify searches it for the file of each plugin, which is slow in Jest and finds nothing in a bundle.
    define: { 'require.cache': 'undefined' },
    banner: requireBanner,
    write: false,
  });
  mkdirSync(dirname(folder), { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  writeFileSync(join(draft, 'package.json'), '{ "type": "module" }\n');
  for (const { path, text } of nameClassesAlone(outputFiles)) {
    writeFileSync(join(draft, basename(path)), text);
  }
  // A concurrent run may have finished first.
  if (existsSync(folder)) {
    rmSync(draft, { recursive: true });
  } else {
    renameSync(draft, folder);
  }
}
