import 'reflect-metadata';
import type { ConsoleLogger } from '@nestjs/common';
import type { MicroserviceOptions } from '@nestjs/microservices';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { NodeOverrides } from '../app.module.js';
import type { Settings } from '../platform/config/table/settings.js';
import { Replica } from '../consensus/replica.js';
import type { Shown } from '../consensus/replica.js';
import { setUpExplorer } from '../http/openapi/openapi.js';
import { asError } from '../shared/lib/as-error.js';
import { Deferred } from '../shared/lib/deferred.js';
import { revisionBump } from '../shared/rules/revision-bump.js';
import { NodeLifecycle } from '../platform/lifecycle/node-lifecycle.js';
import type { Restart } from '../platform/lifecycle/node-lifecycle.js';
import { NodeStartup } from '../node-startup.js';
import { StateMachine } from '../consensus/ports/state-machine.port.js';
import { setAside } from '../storage/set-aside.js';
import { storageOptions } from '../storage/storage.config.js';
import { startTelemetry } from '../http/telemetry/start-telemetry.js';
import { NodeTls } from '../platform/tls/node-tls.js';
import { PeerServer } from '../transport/links/peer-server.js';
import { createNode } from './create-node.js';
import { openPorts, planPorts, withPeerAddress } from './open-ports.js';
import type { PortPlans } from './open-ports.js';

/** What runs a node: the program `raftd`, or another program that embeds nodes. The methods are for tests and the simulator. */
export interface NodeHost {
  readonly settings: Settings;
  readonly logger: ConsoleLogger;
  /** Whether the process belongs to another program. */
  readonly isEmbedded: boolean;
  /** Called for each application. */
  overrides?(): NodeOverrides;
  /** Changes the closed storage of {@link overrides} before a restart. @returns What was done, for the log. */
  changeData?(restart: Restart): Promise<string>;
  /** Receives each application before it listens. */
  onCreated?(app: NestFastifyApplication): void;
}

/**
 * Runs the application of a node until it is stopped or fails. To rejoin or recover, it closes the application, changes the data and
 * creates a new one.
 *
 * Only its loop opens and closes an application. A stop therefore waits while ports are being opened or data changed, and nothing can
 * open behind it.
 */
export class NodeSupervisor {
  private readonly ready = new Deferred<void>();
  private readonly failed = new Deferred<Error>();
  /** Resolved by a stop or a failure. */
  private readonly ending = new Deferred<null>();
  private isEnding = false;
  private shown: Shown = { clusterId: null, revision: 0 };
  private readonly finished: Promise<void>;

  private constructor(private readonly host: NodeHost) {
    this.finished = this.loop().catch((error: unknown) => {
      // A node that was told to stop need not be able to start.
      if (!this.isEnding) {
        this.fail(error);
      }
    });
  }

  static start(host: NodeHost): NodeSupervisor {
    return new NodeSupervisor(host);
  }

  /** Resolves when the node can serve requests for the first time, and rejects if it fails before. Stays pending after a stop. */
  async untilReady(): Promise<void> {
    const failure = await Promise.race([this.ready.promise, this.failed.promise]);
    if (failure !== undefined) {
      throw failure;
    }
  }

  /** Resolves as soon as the node cannot start or continue. It then stops by itself. */
  get whenFailed(): Promise<Error> {
    return this.failed.promise;
  }

  /** Resolves once the ports and the storage are closed. May be called at any time, and more than once. */
  stop(): Promise<void> {
    this.isEnding = true;
    this.ending.resolve(null);
    return this.finished;
  }

  private async loop(): Promise<void> {
    const { host } = this;
    while (!this.isEnding) {
      const restart = await this.runApplication();
      if (restart !== null) {
        host.logger.warn(await (host.changeData?.(restart) ?? changeData(host.settings, restart)), 'Node');
      }
    }
  }

  /** @returns Once the application is closed: the restart that it has requested, or null after a stop or a failure. */
  private async runApplication(): Promise<Restart | null> {
    const ports = await planPorts(this.host.settings);
    const app = await this.create(ports);
    const restart = await this.serve(app, ports).finally(() => this.close(app));
    if (this.isEnding) {
      return null;
    }
    this.shown = app.get(Replica).shown();
    // The memory may not hold the data twice.
    app.get(StateMachine).reset();
    return restart;
  }

  private async create(ports: PortPlans): Promise<NestFastifyApplication> {
    const { settings, logger, isEmbedded } = this.host;
    const app = await createNode(withPeerAddress(settings, ports), {
      logger,
      tls: await NodeTls.open(settings),
      overrides: this.host.overrides?.(),
      telemetry: (metrics) => startTelemetry(settings, { metrics, isEmbedded }),
    });
    setUpExplorer(app, settings);
    app.connectMicroservice<MicroserviceOptions>({ strategy: app.get(PeerServer) });
    app.get(Replica).continueFrom(this.shown);
    this.host.onCreated?.(app);
    return app;
  }

  private async serve(app: NestFastifyApplication, ports: PortPlans): Promise<Restart | null> {
    const lifecycle = app.get(NodeLifecycle);
    void lifecycle.whenFailed.then(this.fail.bind(this));
    await openPorts(app, this.host.settings, ports);
    if (!this.isEnding) {
      void lifecycle.supervise(this.startUp(app));
    }
    return Promise.race([this.ending.promise, lifecycle.whenRestartRequested]);
  }

  private async startUp(app: NestFastifyApplication): Promise<void> {
    const { settings, logger } = this.host;
    await app.get(NodeStartup).run();
    logger.log(`ready: requests are answered at ${app.get(NodeTls).scheme}://${settings.haddr}`, 'Node');
    this.ready.resolve();
  }

  private async close(app: NestFastifyApplication): Promise<void> {
    // A client that keeps its connection would keep the server open.
    const timer = setTimeout(() => {
      app.getHttpServer().closeAllConnections();
    }, this.host.settings.shutdownTimeoutMs);
    await app.close().catch(this.fail.bind(this));
    clearTimeout(timer);
  }

  private fail(error: unknown): void {
    this.failed.resolve(asError(error));
    void this.stop();
  }
}

/** @returns What was done, for the log. */
async function changeData(settings: Settings, { kind, instanceId }: Restart): Promise<string> {
  const { id, haddr: httpAddr } = settings;
  if (kind === 'rejoin') {
    const place = await setAside(storageOptions(settings), instanceId);
    return `the cluster has removed ${id}: its data are set aside in ${place}`;
  }
  const { startNextEpoch } = await import('./subcommands/recover-data.js');
  const { clusterId } = await startNextEpoch({ keep: [{ id, httpAddr }], bump: revisionBump }, settings);
  return `the recovery ticket is applied: ${id} is the only voter of cluster ${clusterId}`;
}
