import { duplexPair } from 'node:stream';
import type { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { TaskRunner } from '../../platform/lifecycle/task-runner.js';
import { NodeStartup } from '../../node-startup.js';
import { LeaseReaper } from '../../services/lease/lease-reaper.js';
import { inlineEngine } from '../../services/validation/inline-engine.js';
import { createNode } from '../create-node.js';
import { Replica } from '../../consensus/replica.js';
import { RaftService } from '../../consensus/raft.service.js';
import { createLogger } from '../../platform/process/node-logger.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { VolatileStorageModule } from '../../storage/volatile-storage.module.js';
import { NodeTls } from '../../platform/tls/node-tls.js';
import { settingsOf } from './start-options.js';

/** A cluster of one node for tests of other programs: all of raftdb but its disk and its ports. */
export class InMemoryNode {
  private constructor(private readonly app: NestFastifyApplication) {}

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
    const logger = createLogger(settings, { isEmbedded: true });
    const overrides = { storage: VolatileStorageModule, validationEngine: inlineEngine() };
    const app = await createNode(settings, { logger, tls: NodeTls.none, overrides });
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
    await app.get(NodeStartup).run();
    return new InMemoryNode(app);
  }

  /** Opens a connection without a port. @returns The end of the client. */
  connect(): Duplex {
    const [client, server] = duplexPair();
    Object.assign(server, { remoteAddress: '127.0.0.1' });
    client.once('close', () => server.destroy());
    server.once('close', () => client.destroy());
    this.app.getHttpServer().emit('connection', server);
    return client;
  }

  /**
   * Moves the time of the log forward: whatever expires within `ms` whole milliseconds is gone when this resolves. The node's own clock
   * stays, so requests in progress do not time out.
   */
  async skip(ms: number): Promise<void> {
    const { app } = this;
    const [raft, store, leases] = [app.get(RaftService), app.get(KeyValueStore), app.get(LeaseReaper)];
    app.get(Replica).node?.core.advanceLogTime(ms);
    // A node that is stopped meanwhile has no time of the log.
    while ((store.peek().nextExpiryMs ?? Infinity) <= (raft.leaderTime?.logMs ?? -Infinity)) {
      await app.get(TaskRunner).runNow(leases);
      await nextTurn();
    }
  }

  async stop(): Promise<void> {
    await this.app.close();
  }
}
