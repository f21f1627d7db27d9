import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { projectFolder } from '../../../test/support/cluster/build.js';
import { UsageError } from '../command.js';

/** Checkouts by name, that of this checkout first. @param from - Folders, separated by commas. */
export function buildsIn(from: string): Map<string, string> {
  const builds = new Map([['raftdb', projectFolder]]);
  for (const folder of from.split(',').filter((each) => each !== '')) {
    const program = programIn(folder);
    if (!existsSync(program)) {
      throw new UsageError(`there is no ${program}: run npm ci and npm run build in ${folder}`);
    }
    const name = `raftdb ${basename(resolve(folder))}`;
    builds.set(builds.has(name) ? `raftdb ${folder}` : name, folder);
  }
  return builds;
}

export function programIn(folder: string): string {
  return resolve(folder, 'dist', 'main.js');
}
