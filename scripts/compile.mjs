/**
 * Compiles src/ into build/, like `nest build` but without its type check, which takes most of the time. `npm run types` checks them.
 * esbuild cannot do this step, because it does not emit the decorator metadata that Nest reads.
 */
import { execFileSync } from 'node:child_process';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';

// SWC has no binary for some systems, such as FreeBSD.
const swc = await import('@swc/core').catch(() => null);
if (swc === null) {
  const nest = createRequire(import.meta.url).resolve('@nestjs/cli/bin/nest.js');
  execFileSync(process.execPath, [nest, 'build'], { stdio: 'inherit' });
} else {
  await rm('build', { recursive: true, force: true });
  const files = await readdir('src', { recursive: true });
  for (const file of files.filter((name) => /(?<!\.spec|\.d)\.ts$/.test(name))) {
    const source = join('src', file);
    const target = join('build', file.replace(/ts$/, 'js'));
    const sourceFileName = relative(dirname(target), source).replaceAll('\\', '/');
    const { code } = swc.transformFileSync(source, { sourceFileName, inlineSourcesContent: false });
    await mkdir(dirname(target), { recursive: true });
    await writeFile(target, code);
  }
}
