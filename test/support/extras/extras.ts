import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * A path below the `node_modules` of this folder, whose packages `npm ci` does not install.
 *
 * @throws if it is missing.
 */
export function extraPath(path = ''): string {
  const found = join(fileURLToPath(new URL('./node_modules', import.meta.url)), path);
  if (!existsSync(found)) {
    throw new Error(`${found} is missing: run npm run install:extras`);
  }
  return found;
}
