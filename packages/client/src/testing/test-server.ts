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
 * A server for the tests of a program, in its process: raftdb itself without disk and ports, empty at first. It runs in real time, also
 * under fake timers.
 *
 * ```js
 * const server = await TestServer.start();
 * const store = new RaftdbClient(server.options());
 * ```
 */
export class TestServer {
  private readonly runtime = new SkippingRuntime();

  private constructor(private readonly node: InMemoryNode) {}

  static async start(): Promise<TestServer> {
    const server = new TestServer(await InMemoryNode.start());
    await untilHistoryIsKept(server.options());
    return server;
  }

  /** What a client needs to speak to this server. Each client takes options of its own. */
  options(): TestServerOptions {
    return {
      endpoints: 'http://localhost',
      transport: transportTo(this.node),
      failsOverEarly: false,
      runtime: this.runtime,
    };
  }

  /**
   * Lets time pass at once, as if all clients were suspended meanwhile. Keys, leases and locks that expire in that time are gone when
   * this resolves. The signals of their holders abort first, during the call.
   */
  async skip(ms: number): Promise<void> {
    if (ms === Infinity) {
      throw new RangeError('skip() takes a finite number of milliseconds.');
    }
    const wholeMs = ms > 0 ? Math.ceil(ms) : 0;
    this.runtime.skip(wholeMs);
    await this.node.skip(wholeMs);
  }

  async stop(): Promise<void> {
    await this.node.stop();
  }
}

/** A new node accepts writes a moment before it has a feature level, and keeps no history of them. A read of the history awaits the level. */
async function untilHistoryIsKept({ endpoints, transport }: TestServerOptions): Promise<void> {
  const request = {
    method: 'GET',
    base: new URL(endpoints),
    path: '/key/any?history=true',
    headers: {},
    body: null,
  } as const;
  try {
    const response = await transport.send({ ...request, signal: null, patienceMs: Infinity, wholeMs: null });
    await response.text();
  } finally {
    transport.close();
  }
}
