import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConsoleLogger } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Settings } from '../config/table/settings.js';
import { exitCodeOf } from '../commands/exit-codes.js';
import { asError } from '../lib/as-error.js';
import { Deferred } from '../lib/deferred.js';
import { createLogger } from '../process/node-logger.js';
import { startOn } from '../commands/run-node.js';
import type { NodeHost } from '../commands/run-node.js';
import { freePort } from './free-port.js';
import { withLogger } from './node-loggers.js';
import { settingsOf } from './start-options.js';
import type { StartOptions } from './start-options.js';

/** A node inside another program, which continues when the node ends. */
export class EmbeddedNode {
  private readonly failed = new Deferred<Error>();
  private readonly logger: ConsoleLogger;
  private app: NestFastifyApplication | null = null;
  private stopping: Promise<void> | null = null;

  private constructor(
    private readonly settings: Settings,
    /** Removed when the node stops. Null if its data stay. */
    private readonly temporaryFolder: string | null,
  ) {
    this.logger = createLogger(settings, { isGuest: true });
  }

  /** See `startNode`. */
  static async start(options: StartOptions): Promise<EmbeddedNode> {
    const { settings, temporaryFolder } = await complete(options);
    const node = new EmbeddedNode(settings, temporaryFolder);
    const failure = node.whenFailed.then((error) => {
      throw error;
    });
    try {
      await Promise.race([node.run(), failure]);
    } catch (error) {
      await node.stop();
      throw error;
    }
    // From here on, only `whenFailed` reports a failure.
    failure.catch(() => undefined);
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
    return this.failed.promise;
  }

  stop(): Promise<void> {
    this.stopping ??= withLogger(this.logger, () => this.shutDown());
    return this.stopping;
  }

  private async run(): Promise<void> {
    await withLogger(this.logger, (logger) => startOn(this.asHost(logger)));
  }

  private asHost(logger: ConsoleLogger): NodeHost {
    return {
      settings: this.settings,
      logger,
      isGuest: true,
      adopt: (app) => {
        this.app = app;
      },
      mayRejoin: () => this.stopping === null,
      isStopping: () => this.stopping !== null,
      fail: (error) => {
        logger.fatal(exitCodeOf(error).line, 'Node');
        this.failed.resolve(asError(error));
        void this.stop();
      },
    };
  }

  private async shutDown(): Promise<void> {
    const { app, settings, temporaryFolder } = this;
    // A client that keeps an idle connection would keep the server open.
    const cut = setTimeout(() => {
      app?.getHttpServer().closeAllConnections();
    }, settings.shutdownTimeoutMs);
    try {
      await app?.close();
    } finally {
      clearTimeout(cut);
      if (temporaryFolder !== null) {
        // Windows releases files a moment after they are closed.
        await rm(temporaryFolder, { recursive: true, force: true, maxRetries: 10 });
      }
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
