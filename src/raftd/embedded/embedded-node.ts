import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConsoleLogger } from '@nestjs/common';
import { NodeSupervisor } from '../node-supervisor.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { exitCodeOf } from '../exit-codes.js';
import { createLogger } from '../../platform/process/node-logger.js';
import { freePort } from './free-port.js';
import { withLogger } from './node-loggers.js';
import { settingsOf } from './start-options.js';
import type { StartOptions } from './start-options.js';

/** A node inside another program, which continues when the node ends. */
export class EmbeddedNode {
  private readonly supervisor: NodeSupervisor;
  private stopping: Promise<void> | null = null;

  private constructor(
    private readonly settings: Settings,
    /** Removed when the node stops. Null if its data stay. */
    private readonly temporaryFolder: string | null,
    logger: ConsoleLogger,
  ) {
    this.supervisor = withLogger(logger, (shared) =>
      NodeSupervisor.start({ settings, logger: shared, isEmbedded: true }),
    );
  }

  /** See `startNode`. */
  static async start(options: StartOptions): Promise<EmbeddedNode> {
    const { settings, temporaryFolder } = await complete(options);
    const logger = createLogger(settings, { isEmbedded: true });
    const node = new EmbeddedNode(settings, temporaryFolder, logger);
    try {
      await node.supervisor.untilReady();
    } catch (error) {
      await node.stop();
      throw error;
    }
    void node.whenFailed.then((error) => {
      logger.fatal(exitCodeOf(error).line, 'Node');
      return node.stop();
    });
    return node;
  }

  get id(): string {
    return this.settings.id;
  }

  get url(): string {
    const { tlsDir, tlsCert, haddr } = this.settings;
    return `${tlsDir === null && tlsCert === null ? 'http' : 'https'}://${haddr}`;
  }

  get whenFailed(): Promise<Error> {
    return this.supervisor.whenFailed;
  }

  stop(): Promise<void> {
    this.stopping ??= this.shutDown();
    return this.stopping;
  }

  private async shutDown(): Promise<void> {
    await this.supervisor.stop();
    if (this.temporaryFolder !== null) {
      // Windows releases files a moment after they are closed.
      await rm(this.temporaryFolder, { recursive: true, force: true, maxRetries: 10 });
    }
  }
}

/** Adds the settings that the caller leaves out. */
async function complete(
  options: StartOptions,
): Promise<{ readonly settings: Settings; readonly temporaryFolder: string | null }> {
  const haddr = options.haddr ?? `127.0.0.1:${await freePort()}`;
  const raddr = options.raddr ?? `127.0.0.1:${await freePort()}`;
  const addressed = { logLevel: 'error' as const, ...options, haddr, raddr };
  if ((options.dataDir ?? null) !== null || options.storage === 'postgres') {
    return { settings: settingsOf(addressed), temporaryFolder: null };
  }
  const id = options.id ?? `node-${haddr.replace(/^.*:/, '')}`;
  // The options are checked before the folder is created, so that wrong ones leave no folder behind.
  const settings = settingsOf({ ...addressed, id, dataDir: tmpdir() });
  const temporaryFolder = await mkdtemp(join(tmpdir(), `raftdb-${id}-`));
  return { settings: { ...settings, dataDir: temporaryFolder }, temporaryFolder };
}
