import type { Runtime } from '../runtime.js';
import type { Transport } from '../transport/transport.js';
import { InMemoryNode, transportTo } from './bundled-server.js';
import { SkippingRuntime } from './skipping-runtime.js';

/** The options of a client of a {@link TestServer}. */
export interface TestServerOptions {
  readonly endpoints: string;
  readonly transport: Transport;
  /** Advancing fake timers would make every response overdue. @internal */
  readonly failsOverEarly: false;
  /** @internal */
  readonly runtime: Runtime;
}

/**
 * Runs raftdb inside the test's process, without disk or ports.
 *
 * The fake timers of Jest or Vitest do not affect the server, which keeps running in real time. They do affect the
 * client, so advance them if your test needs the client to renew a lock or retry a request.
 *
 * ```js
 * const server = await TestServer.start();
 * const store = new RaftdbClient(server.options());
 * ```
 */
export class TestServer {
  private readonly runtime = new SkippingRuntime();

  private constructor(private readonly node: InMemoryNode) {}

  /** Starts an empty server. */
  static async start(): Promise<TestServer> {
    return new TestServer(await InMemoryNode.start());
  }

  /** Returns the options for a client of this server. Call it again for each client. */
  options(): TestServerOptions {
    return {
      endpoints: 'http://localhost',
      transport: transportTo(this.node),
      failsOverEarly: false,
      runtime: this.runtime,
    };
  }

  /**
   * Advances the time as if all clients had been suspended for that long, so nothing is renewed meanwhile. Keys, leases
   * and locks with a shorter TTL have expired when it resolves, and the signals of their holders abort before they do.
   * Writes in progress do not expire.
   */
  async skip(ms: number): Promise<void> {
    if (ms === Infinity) {
      throw new RangeError('skip() takes a finite number of milliseconds.');
    }
    const wholeMs = ms > 0 ? Math.ceil(ms) : 0;
    this.runtime.skip(wholeMs);
    await this.node.skip(wholeMs);
  }

  /** Stops the server. */
  async stop(): Promise<void> {
    await this.node.stop();
  }
}
