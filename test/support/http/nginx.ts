import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { at } from '../../../src/shared/lib/assert.js';
import { freePorts } from '../ports.js';
import { checkProgram, describeIf } from '../optional.js';

/** What NGINX names, else the one on the PATH, else Debian's, which only root has on the PATH. */
const candidates = process.env.NGINX === undefined ? ['nginx', '/usr/sbin/nginx'] : [process.env.NGINX];
export const nginxProgram = candidates.find((name) => spawnSync(name, ['-v']).status === 0);

/** `describe` where nginx can be started. */
export const describeWithNginx = describeIf(
  checkProgram('nginx', nginxProgram !== undefined, 'install it, or set NGINX to its path'),
);

/** An nginx of its own that passes requests on to a node. What is not said here is as nginx has it by default. */
export class Nginx {
  private constructor(
    private readonly child: ChildProcess,
    private readonly folder: string,
    readonly url: string,
  ) {}

  /**
   * @param nodeUrl - Where requests go.
   * @param lines - Further lines for the server.
   */
  static async start(nodeUrl: string, lines: readonly string[] = []): Promise<Nginx> {
    const folder = await mkdtemp(join(tmpdir(), 'raftdb-nginx-'));
    const address = `127.0.0.1:${at(await freePorts(1), 0)}`;
    await writeFile(join(folder, 'nginx.conf'), configuration({ address, nodeUrl, lines }));
    const args = ['-p', folder, '-c', join(folder, 'nginx.conf'), '-e', 'stderr'];
    const child = spawn(nginxProgram ?? '', args, { stdio: ['ignore', 'ignore', 'pipe'] });
    const nginx = new Nginx(child, folder, `http://${address}`);
    let printed = '';
    for await (const text of child.stderr.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
      printed += String(text);
      // It says this once it listens.
      if (printed.includes('event method')) {
        child.stderr.resume();
        return nginx;
      }
    }
    await nginx.stop();
    throw new Error(`nginx did not start: ${printed}`);
  }

  async stop(): Promise<void> {
    if (this.child.exitCode === null && this.child.signalCode === null) {
      const ended = once(this.child, 'exit');
      this.child.kill('SIGTERM');
      await ended;
    }
    await rm(this.folder, { recursive: true, force: true });
  }
}

interface Site {
  readonly address: string;
  readonly nodeUrl: string;
  readonly lines: readonly string[];
}

/** One process that writes into its own folder alone. */
function configuration({ address, nodeUrl, lines }: Site): string {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  return `daemon off;
master_process off;
pid nginx.pid;
error_log stderr notice;
events {}
http {
  access_log off;
  ${folders.join('\n  ')}
  server {
    listen ${address};
    ${lines.join('\n    ')}
    location / {
      proxy_pass ${nodeUrl};
    }
  }
}
`;
}
