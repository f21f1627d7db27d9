import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

/** Where Debian's packages put the programs: a folder for each version. */
const DEBIAN_FOLDER = '/usr/lib/postgresql';

const initdb = process.platform === 'win32' ? 'initdb.exe' : 'initdb';

/** What to do where {@link postgresFolder} finds none. */
export const POSTGRES_MISSING =
  'Postgres is missing: install it (Debian: apt-get install postgresql), or set POSTGRES_BIN to the directory of its binaries';

/**
 * The folder with `initdb` and `postgres`: the one that POSTGRES_BIN names, else one of the PATH, else Debian's newest.
 * Null: there is none.
 */
export function postgresFolder(): string | null {
  const named = process.env.POSTGRES_BIN;
  const folders = named === undefined ? [...(process.env.PATH ?? '').split(delimiter), ...debianFolders()] : [named];
  return folders.find((folder) => existsSync(join(folder, initdb))) ?? null;
}

/** The path of a program of Postgres. The PATH may have links to only some programs of the installation. */
export function postgresProgram(name: string): string {
  const folder = postgresFolder();
  if (folder === null) {
    throw new Error(POSTGRES_MISSING);
  }
  return join(dirname(realpathSync(join(folder, initdb))), name);
}

function debianFolders(): string[] {
  const versions = existsSync(DEBIAN_FOLDER) ? readdirSync(DEBIAN_FOLDER) : [];
  return versions.sort((a, b) => Number(b) - Number(a)).map((version) => join(DEBIAN_FOLDER, version, 'bin'));
}

/** Who a server runs as that root starts, since Postgres refuses root. Null: whoever starts it. */
export function serverUser(): { readonly uid: number; readonly gid: number } | null {
  if (process.getuid?.() !== 0) {
    return null;
  }
  const idOf = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: idOf('-u'), gid: idOf('-g') };
}
