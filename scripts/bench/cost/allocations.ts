import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { scratchFolder } from '../scratch-folder.js';

/** Counts what the main threads of other processes allocate. */
export class Allocations {
  private readonly folder = scratchFolder();

  /** Those processes must be started with these variables. */
  readonly env = {
    BENCH_SOCKETS: this.folder,
    NODE_OPTIONS: `--import=${new URL('allocations-preload.mjs', import.meta.url).href}`,
  };

  /** @returns The bytes of each process. */
  async during(pids: readonly number[], work: () => Promise<unknown>): Promise<number[]> {
    const sockets = pids.map((pid) => connect(join(this.folder, String(pid))));
    await Promise.all(sockets.map((socket) => once(socket, 'readable')));
    await work();
    return Promise.all(sockets.map(async (socket) => Number(await text(socket.end()))));
  }
}
