import 'reflect-metadata';
import type { ConsoleLogger } from '@nestjs/common';
import { Logger } from '@nestjs/common';
import type { MicroserviceOptions } from '@nestjs/microservices';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { NodeOverrides } from '../app.module.js';
import type { Restart } from '../lifecycle/node-lifecycle.js';
import type { Settings } from '../config/table/settings.js';
import { storageOptions } from '../storage/storage.config.js';
import { Replica } from '../consensus/replica.js';
import type { Shown } from '../consensus/replica.js';
import { NodeLifecycle } from '../lifecycle/node-lifecycle.js';
import { NodeStartup } from '../node-startup.js';
import { createNode } from './create-node.js';
import { exitCodeOf } from './exit-codes.js';
import { setUpExplorer } from '../http/openapi/openapi.js';
import { revisionBump } from '../lib/revision-bump.js';
import { StateMachine } from '../ports/state-machine.port.js';
import { onLostReader, unblockTerminals } from '../process/log-readers.js';
import { createLogger } from '../process/node-logger.js';
import { openPorts, planPorts, withPeerAddress } from './open-ports.js';
import { Shutdown, onOtherSignal } from '../process/signals.js';
import { setAside } from '../storage/set-aside.js';
import { StorageFailure } from '../storage/errors/storage-failure.js';
import { startTelemetry } from '../telemetry/start-telemetry.js';
import { NodeTls } from '../tls/node-tls.js';
import { PeerServer } from '../transport/links/peer-server.js';

/** Runs one node as this process. The ports listen first, then the data are loaded. */
export async function runNode(settings: Settings): Promise<void> {
  unblockTerminals();
  const logger = createLogger(settings);
  Logger.overrideLogger(logger);
  onOtherSignal((line) => {
    logger.log(line, 'Node');
  });
  onLostReader((output, error) => {
    const text = `${output} cannot be written (${error.message}): the node continues, and these lines of its log are lost`;
    // The other output may still have a reader: errors go to stderr, warnings to stdout.
    logger[output === 'stdout' ? 'error' : 'warn'](text, 'Node');
  });
  process.on('uncaughtException', (error) => {
    // This is a bug, and the stack says where.
    stopWith(logger, error, error.stack);
  });
  const shutdown = new Shutdown(logger, settings.shutdownTimeoutMs);
  const host: NodeHost = {
    settings,
    logger,
    isGuest: false,
    adopt: (app) => {
      if (shutdown.isUnderWay) {
        // The signal came before Nest could hear it, and nothing is open yet.
        process.exit(0);
      }
      app.enableShutdownHooks(['SIGTERM', 'SIGINT'], { useProcessExit: true });
    },
    mayRejoin: () => (shutdown.isUnderWay ? process.exit(0) : true),
    isStopping: () => shutdown.isUnderWay,
    fail: (error) => {
      stopWith(logger, error);
    },
  };
  try {
    await startOn(host);
  } catch (error) {
    if (shutdown.isUnderWay) {
      // The node was stopped while it waited for a cluster. The shutdown hooks end the process.
      return;
    }
    stopWith(logger, error);
  }
}

/** What runs a node: the program `raftd`, or another program that embeds nodes. */
export interface NodeHost {
  readonly settings: Settings;
  readonly logger: ConsoleLogger;
  /** Whether the process belongs to another program. */
  readonly isGuest: boolean;
  overrides?(): NodeOverrides;
  /** Changes the closed storage of {@link overrides} before a restart. @returns What was done, for the log. */
  changeData?(cause: Restart): Promise<string>;
  /** Receives the application of the node before it listens. A node that joins again has a new one. */
  adopt(app: NestFastifyApplication): void;
  /** Whether a node that the cluster has removed may join again. False if it was told to stop. */
  mayRejoin(): boolean;
  /** Whether the node was told to stop. Errors that follow are a consequence of that. */
  isStopping(): boolean;
  /** A running node cannot continue. */
  fail(error: unknown): void;
}

/**
 * Starts a node. Resolves when it can answer requests, or is told to stop.
 *
 * @param shown - What the node last showed before it was removed, if it joins again.
 * @throws The reason why it cannot start. The caller still has to close the adopted application.
 */
export async function startOn(host: NodeHost, shown?: Shown): Promise<void> {
  const { settings, logger } = host;
  const ports = await planPorts(settings);
  const tls = await NodeTls.open(settings);
  const app = await createNode(withPeerAddress(settings, ports), {
    logger,
    tls,
    overrides: host.overrides?.(),
    telemetry: (metrics) => startTelemetry(settings, { metrics, isGuest: host.isGuest }),
  });
  setUpExplorer(app, settings);
  app.connectMicroservice<MicroserviceOptions>({ strategy: app.get(PeerServer) });
  host.adopt(app);
  const lifecycle = app.get(NodeLifecycle);
  if (shown !== undefined) {
    app.get(Replica).continueFrom(shown);
  }
  await openPorts(app, settings, ports);
  void Promise.race([lifecycle.whenFailed, app.get(StorageFailure).happened]).then((error) => {
    host.fail(error);
  });
  void lifecycle.whenRestartRequested.then((cause) => restart(app, host, cause));
  await lifecycle.supervise(app.get(NodeStartup).run());
  if (lifecycle.isActive) {
    logger.log(`ready: requests are answered at ${tls.scheme}://${settings.haddr}`, 'Node');
  }
}

/** Closes the node, changes its data, and starts it again in this process. */
async function restart(app: NestFastifyApplication, host: NodeHost, cause: Restart): Promise<void> {
  const { settings, logger } = host;
  try {
    await app.close();
    const shown = app.get(Replica).shown();
    // The memory may not hold the data twice.
    app.get(StateMachine).reset();
    logger.warn(await (host.changeData?.(cause) ?? changeData(settings, cause)), 'Node');
    if (host.mayRejoin()) {
      await startOn(host, shown);
    }
  } catch (error) {
    if (!host.isStopping()) {
      host.fail(error);
    }
  }
}

/** @returns What was done, for the log. */
async function changeData(settings: Settings, { kind, instanceId }: Restart): Promise<string> {
  const { id, haddr: httpAddr } = settings;
  if (kind === 'rejoin') {
    const place = await setAside(storageOptions(settings), instanceId);
    return `the cluster has removed ${id}: its data are set aside in ${place}`;
  }
  const { startNextEpoch } = await import('./recover-data.js');
  const { clusterId } = await startNextEpoch({ keep: [{ id, httpAddr }], bump: revisionBump }, settings);
  return `the recovery ticket is applied: ${id} is the only voter of cluster ${clusterId}`;
}

/** Ends the process with a last line that says why, and an exit code for the kind of reason. */
function stopWith(logger: ConsoleLogger, error: unknown, stack?: string): void {
  const { exitCode, line } = exitCodeOf(error);
  logger.fatal(line, stack, 'Node');
  process.exit(exitCode);
}
