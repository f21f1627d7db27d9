import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { projectFolder } from '../../../support/cluster/build.js';

/** Bundles a test program into one file, which starts faster than its sources. @param flags - Further flags of esbuild. */
export async function bundleProgram(source: URL, outfile: string, flags: readonly string[] = []): Promise<void> {
  await promisify(execFile)(join(projectFolder, 'node_modules', '.bin', 'esbuild'), [
    fileURLToPath(source),
    ...['--bundle', '--platform=node', '--format=esm', '--log-level=error', `--outfile=${outfile}`],
    ...flags,
  ]);
}
