import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { RaftdbClient } from '../../../packages/client/src/index.js';
import type { ClientOptions } from '../../../packages/client/src/index.js';
import { NodeSupervisor } from '../../../src/raftd/node-supervisor.js';
import { Replica } from '../../../src/consensus/replica.js';
import { RaftService } from '../../../src/consensus/raft.service.js';
import { settingsOf } from '../../../src/raftd/embedded/start-options.js';
import { at } from '../../../src/shared/lib/assert.js';
import { createLogger } from '../../../src/platform/process/node-logger.js';
import { inlineEngine } from '../../../src/services/validation/inline-engine.js';
import { patienceMs, until } from '../../support/eventually.js';
import { freePorts } from '../../support/ports.js';

const rootSecret = 'r'.repeat(40);

/** Two real nodes in this process, whose log time can jump. Clients reach the follower, so their requests cross the peer protocol. */
export class SkippingCluster {
  private readonly folder = mkdtempSync(join(tmpdir(), 'raftdb-late-'));
  private readonly nodes: NodeSupervisor[] = [];
  private readonly apps: NestFastifyApplication[] = [];
  private readonly addresses: string[] = [];
  private readonly clients: RaftdbClient[] = [];

  get follower(): NestFastifyApplication {
    return at(this.apps, 1);
  }

  async start(): Promise<void> {
    writeFileSync(join(this.folder, 'root'), rootSecret, { mode: 0o600 });
    writeFileSync(join(this.folder, 'members'), '2');
    await this.startNode('node-0');
    await this.startNode('node-1');
    await until(() => this.follower.get(RaftService).configuration.isVoter('node-1'));
  }

  client(options: Partial<ClientOptions> = {}): RaftdbClient {
    const limits = { timeoutMs: patienceMs, attemptMs: patienceMs };
    const client = new RaftdbClient({
      endpoints: at(this.addresses, 1),
      token: `root.${rootSecret}`,
      ...limits,
      ...options,
    });
    this.clients.push(client);
    return client;
  }

  /** As in an idle cluster, no entry tells the follower. */
  skip(ms: number): void {
    for (const app of this.apps) {
      app.get(Replica).node?.core.advanceLogTime(ms);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.close()));
    for (const node of this.nodes) {
      await node.stop();
    }
    rmSync(this.folder, { recursive: true });
  }

  private async startNode(id: string): Promise<void> {
    const [haddr = '', raddr] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const settings = settingsOf({
      ...{ id, haddr, raddr, join: this.addresses[0], dataDir: join(this.folder, id), logLevel: 'error' },
      ...{ rootTokenFile: join(this.folder, 'root'), membersFile: join(this.folder, 'members') },
      ...{ electionTimeoutMs: 10_000, requestTimeoutMs: 60_000, dialBackoffMaxMs: 10 },
    });
    this.addresses.push(haddr);
    const node = NodeSupervisor.start({
      settings,
      logger: createLogger(settings, { isEmbedded: true }),
      isEmbedded: true,
      overrides: () => ({ validationEngine: inlineEngine() }),
      onCreated: (app) => {
        this.apps.push(app);
      },
    });
    this.nodes.push(node);
    await node.untilReady();
    void node.whenFailed.then((error) => {
      throw error;
    });
  }
}
