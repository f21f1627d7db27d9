import { request } from 'node:http';
import type { IncomingHttpHeaders } from 'node:http';
import { duplexPair } from 'node:stream';
import type { Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { Logger } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type * as clusterEntry from '../../../../src/cluster/cluster-entry.js';
import type * as creation from '../../../../src/commands/create-node.js';
import type * as monotonic from '../../../../src/consensus/loop/monotonic-clock.js';
import type * as options from '../../../../src/embedded/start-options.js';
import type * as monitoring from '../../../../src/metrics/event-loop-monitor.js';
import type * as logging from '../../../../src/process/node-logger.js';
import type * as storage from '../../../../src/storage/volatile-storage.module.js';
import type * as tls from '../../../../src/tls/node-tls.js';
import type { VirtualClock } from './virtual-clock.js';

export const rootTokenFile = fileURLToPath(new URL('root-token.txt', import.meta.url));

/** The time of the log advances in these steps. */
export const tickMs = 100;

export interface ServerRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer | null;
}

/** Receives a response: `head`, any number of `data`, then `end`. `fail` can replace the rest at any point. */
export interface Receiver {
  readonly head: (status: number, headers: IncomingHttpHeaders) => void;
  readonly data: (bytes: Buffer) => void;
  readonly end: () => void;
  readonly fail: (error: Error) => void;
}

/** The real Nest application of one node, without disk or ports. */
export class Server {
  private readonly sockets = new Set<Duplex>();

  private constructor(private readonly app: NestFastifyApplication) {}

  static async start(clock: VirtualClock, given: options.StartOptions): Promise<Server> {
    const { app, enter } = await clock.hold(() => createApplication(given));
    await enter();
    return new Server(app);
  }

  /** Sends a request on a connection of its own. @returns A function that closes the connection. */
  send({ method, path, headers, body }: ServerRequest, receiver: Receiver): () => void {
    const [near, far] = duplexPair();
    this.sockets.add(near);
    far.once('close', () => near.destroy());
    near.once('close', () => {
      this.sockets.delete(near);
      far.destroy();
    });
    this.app.getHttpServer().emit('connection', far);
    const length = body === null ? {} : { 'content-length': Buffer.byteLength(body) };
    request({ method, path, headers: { host: 'localhost', ...length, ...headers }, createConnection: () => near })
      .on('response', (response) => {
        receiver.head(response.statusCode ?? 0, response.headers);
        response.on('data', receiver.data).on('end', receiver.end).on('error', receiver.fail);
      })
      .on('error', receiver.fail)
      .end(body ?? undefined);
    return () => near.destroy();
  }

  /** Cuts all connections first, as the loss of the machine would. */
  async stop(): Promise<void> {
    this.sockets.forEach((socket) => socket.destroy());
    await this.app.close();
  }
}

async function createApplication(
  given: options.StartOptions,
): Promise<{ app: NestFastifyApplication; enter: () => Promise<void> }> {
  const { createNode, untilServing } = await built<typeof creation>('commands/create-node');
  const { ClusterEntry } = await built<typeof clusterEntry>('cluster/cluster-entry');
  const { MonotonicClock } = await built<typeof monotonic>('consensus/loop/monotonic-clock');
  const { settingsOf } = await built<typeof options>('embedded/start-options');
  const { EventLoopMonitor } = await built<typeof monitoring>('metrics/event-loop-monitor');
  const { createLogger } = await built<typeof logging>('process/node-logger');
  const { VolatileStorageModule } = await built<typeof storage>('storage/volatile-storage.module');
  const { NodeTls } = await built<typeof tls>('tls/node-tls');
  const settings = settingsOf({
    haddr: '127.0.0.1:8091',
    raddr: '127.0.0.1:8089',
    dataDir: 'none',
    logLevel: 'error',
    ui: false,
    dialBackoffMaxMs: 10,
    tickMs,
    // Many defaults follow from the memory, which must not depend on the machine.
    memoryBytes: 2 ** 29,
    rootTokenFile,
    ...given,
  });
  const app = await createNode(settings, {
    logger: createLogger(settings, { isGuest: true }),
    tls: NodeTls.none,
    ground: { storage: { module: VolatileStorageModule }, clock: new MonotonicClock() },
  });
  // Nest has one logger for each process, which would also print what the programs log about the faults.
  Logger.overrideLogger(false);
  // Its timers are real. They would keep the server of a run that ends early in memory, and fire in all later runs.
  app.get(EventLoopMonitor).onApplicationShutdown();
  await app.init();
  await app.getHttpAdapter().getInstance().ready();
  const enter = async (): Promise<void> => {
    await app.get(ClusterEntry).enter();
    await untilServing(app);
  };
  return { app, enter };
}

/** Nest needs the decorator metadata that only `npm run build` emits. */
function built<Module>(path: string): Promise<Module> {
  return import(new URL(`../../../../build/${path}.js`, import.meta.url).href) as Promise<Module>;
}
