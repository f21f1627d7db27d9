import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

interface Manifest {
  readonly name: string;
  readonly version: string;
}

/**
 * A registry with the packages of a checkout's lock file, which needs no network.
 */
export class PackageRegistry {
  private readonly folders: readonly string[];
  private readonly server: Server = createServer((request, response) => {
    this.answer(decodeURIComponent(request.url ?? '')).then(
      (body) => response.writeHead(body === null ? 404 : 200).end(body ?? ''),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });

  /**
   * @param contents - A folder whose node_modules has the packages that are served with their files. All others have only their
   * manifests, so a program that loads one of them fails.
   */
  constructor(
    private readonly root: string,
    private readonly contents: string,
  ) {
    const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as { packages: object };
    this.folders = Object.keys(lock.packages).filter((folder) => folder !== '');
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async listen(): Promise<void> {
    this.server.listen(0, '127.0.0.1');
    await once(this.server, 'listening');
  }

  async close(): Promise<void> {
    this.server.close();
    this.server.closeAllConnections();
    await once(this.server, 'close');
  }

  /** `/name` describes the versions of a package, `/tarball/FOLDER` is one of them. Null: not found. */
  private async answer(path: string): Promise<string | Buffer | null> {
    if (path.startsWith('/tarball/')) {
      return this.tarball(path.slice('/tarball/'.length));
    }
    const name = path.slice(1);
    const folders = this.folders.filter((folder) => folder.endsWith(`node_modules/${name}`));
    const versions = folders.map((folder) => this.describe(folder));
    if (versions.length === 0) {
      return null;
    }
    return JSON.stringify({
      name,
      'dist-tags': { latest: versions[0]?.version },
      versions: Object.fromEntries(versions.map((each) => [each.version, each])),
    });
  }

  private describe(folder: string): Manifest & { readonly dist: object } {
    const manifest = JSON.parse(readFileSync(join(this.root, folder, 'package.json'), 'utf8')) as Manifest;
    return { ...manifest, dist: { tarball: `${this.url}/tarball/${folder}` } };
  }

  /** npm leaves the first part of each name out, whatever it is called. */
  private async tarball(folder: string): Promise<Buffer> {
    const hasFiles = existsSync(join(this.contents, folder));
    const place = join(hasFiles ? this.contents : this.root, folder);
    const packed = join(basename(place), hasFiles ? '' : 'package.json');
    const words = ['--create', '--exclude=node_modules', '-C', dirname(place), packed];
    const { stdout } = await run('tar', words, { encoding: 'buffer', maxBuffer: 64 * 1024 * 1024 });
    return stdout;
  }
}
