import type { Transport } from '../transport/transport.js';
import { InMemoryNode, transportTo } from './bundled-server.js';

/**
 * A server for the tests of a program, in its process: raftdb itself without disk and ports, empty at first.
 *
 * ```js
 * const server = await TestServer.start();
 * const store = new RaftdbClient(server.options());
 * ```
 */
export class TestServer {
  private constructor(private readonly node: InMemoryNode) {}

  static async start(): Promise<TestServer> {
    return new TestServer(await InMemoryNode.start());
  }

  /** What a client needs to speak to this server. Each client takes options of its own. */
  options(): { readonly endpoints: string; readonly transport: Transport } {
    return { endpoints: 'http://localhost', transport: transportTo(this.node) };
  }

  /** Puts the clock of the server forward, by seconds or weeks: keys, leases and locks whose time is over have gone when this resolves. */
  async skip(ms: number): Promise<void> {
    if (ms === Infinity) {
      throw new RangeError('skip() takes a finite number of milliseconds.');
    }
    await this.node.skip(ms > 0 ? Math.ceil(ms) : 0);
  }

  async stop(): Promise<void> {
    await this.node.stop();
  }
}
