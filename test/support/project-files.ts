import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const ignored = /^(node_modules|build|dist|coverage|\.(?!github$).*)$/;

/** The files below `folder`, without installed, built and hidden ones. Works without Git, as in a source archive. */
export function projectFiles(folder = '.'): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !ignored.test(name))
    .flatMap((entry) => (entry.isDirectory() ? projectFiles(join(folder, entry.name)) : [join(folder, entry.name)]));
}
