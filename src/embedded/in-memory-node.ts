import { duplexPair } from 'node:stream';
import type { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Admission } from '../cluster/admission.js';
import { LeaseClock } from '../services/lease/lease-clock.js';
import { createNode, untilServing } from '../commands/create-node.js';
import { MonotonicClock } from '../consensus/loop/monotonic-clock.js';
import { NodeLifecycle } from '../consensus/node-lifecycle.js';
import { RaftService } from '../consensus/raft.service.js';
import { Clock } from '../ports/clock.port.js';
import { createLogger } from '../process/node-logger.js';
import { KeyValueStore } from '../state-machine/index.js';
import { VolatileStorageModule } from '../storage/volatile-storage.module.js';
import { NodeTls } from '../tls/node-tls.js';
import { settingsOf } from './start-options.js';

/** Real time, which can be put forward. */
class TestClock extends Clock {
  private readonly real = new MonotonicClock();
  private aheadMs = 0;

  override nowMs(): number {
    return this.real.nowMs() + this.aheadMs;
  }

  skip(ms: number): void {
    this.aheadMs += ms;
  }
}

/** A cluster of one node for tests of other programs: all of raftdb but its disk and its ports. */
export class InMemoryNode {
  private constructor(
    private readonly app: NestFastifyApplication,
    private readonly clock: TestClock,
    /** A leader that jumps further at once takes that for a pause of its process, and leaves it out of the time of leases. */
    private readonly stepMs: number,
  ) {}

  static async start(): Promise<InMemoryNode> {
    // An empty node waits for 1.5 times the longest pause between two dials, in case that others know it.
    const settings = settingsOf({
      id: 'test',
      haddr: '127.0.0.1:8091',
      raddr: '127.0.0.1:8089',
      dataDir: 'none',
      logLevel: 'error',
      dialBackoffMaxMs: 10,
    });
    const clock = new TestClock();
    const logger = createLogger(settings, { isGuest: true });
    const ground = { storage: { module: VolatileStorageModule }, clock };
    const app = await createNode(settings, { logger, tls: NodeTls.none, ground });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
    await app.get(Admission).enter();
    await untilServing(app);
    return new InMemoryNode(app, clock, settings.electionTimeoutMs / 2);
  }

  /** Opens a connection without a port. @returns The end of the client. */
  connect(): Duplex {
    const [client, server] = duplexPair();
    client.once('close', () => server.destroy());
    server.once('close', () => client.destroy());
    this.app.getHttpServer().emit('connection', server);
    return client;
  }

  /** Lets time go by at once: what ends within `ms` milliseconds has ended when this resolves. */
  async skip(ms: number): Promise<void> {
    const { app, clock, stepMs } = this;
    const { node } = app.get(NodeLifecycle);
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs) {
      clock.skip(Math.min(leftMs, stepMs));
      node?.submit({ type: 'tick' });
    }
    const [raft, store, leases] = [app.get(RaftService), app.get(KeyValueStore), app.get(LeaseClock)];
    while ((store.nextEndMs ?? Infinity) <= (raft.leaderTime?.logMs ?? Infinity)) {
      await leases.look();
      await nextTurn();
    }
  }

  async stop(): Promise<void> {
    await this.app.close();
  }
}
