import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createSecureContext, createServer } from 'node:tls';
import type { SecureContext } from 'node:tls';
import { makeCertificates } from '../../../src/raftd/subcommands/make-certificates.js';
import { Random } from '../../../src/shared/lib/random.js';
import { NodeProcess } from '../cluster/node-process.js';
import { stableLeader } from '../cluster/process-cluster.js';
import { SecureClient } from '../http/secure-client.js';
import { freePorts } from '../ports.js';
import { CuttingProxy } from './cutting-proxy.js';
import { ProbedNode } from './probed-node.js';

const seed = 1;

export type TlsMode = 'off' | 'accept' | 'require';

/** These outlast a test, so no timeout hides a socket that nothing else closes. */
const longTimeouts = ['http-header-timeout', 'http-request-timeout', 'http-keep-alive']
  .concat('hello-timeout', 'frame-timeout', 'dial-timeout')
  .map((name) => `--${name}-ms=600000`);

export interface NodeOptions {
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Where both ports listen. It must include 127.0.0.1. */
  readonly bind?: string;
  /** The address that the node advertises for one of its ports. Default: that of the port itself. */
  readonly advertise?: (name: 'http' | 'peer', port: number) => Promise<string>;
}

/** Owns the nodes, proxies and certificates of a test that cuts connections. */
export class Testbed {
  /** One certificate serves all servers and clients. */
  readonly tlsDir: string;
  readonly caFile: string;
  readonly secureContext: SecureContext;
  private readonly random = new Random(seed);
  private readonly cleanups: (() => unknown)[] = [];
  private nodeCount = 0;

  private constructor(readonly folder: string) {
    this.tlsDir = join(folder, 'certificates', '127.0.0.1');
    this.caFile = join(this.tlsDir, 'ca.crt');
    this.secureContext = createSecureContext(new SecureClient(this.tlsDir).certificates());
  }

  static async create(): Promise<Testbed> {
    const folder = await mkdtemp(join(tmpdir(), 'raftdb-cuts-'));
    await makeCertificates({ hosts: ['127.0.0.1'], folder: join(folder, 'certificates') });
    return new Testbed(folder);
  }

  /** Starts a node, and waits until it is ready. */
  async node(mode: TlsMode, { flags = [], env, bind = '127.0.0.1', advertise }: NodeOptions = {}): Promise<ProbedNode> {
    const [http = 0, peer = 0] = await freePorts(2);
    this.nodeCount += 1;
    const addresses = {
      id: `node${this.nodeCount}`,
      http: (await advertise?.('http', http)) ?? `127.0.0.1:${http}`,
      raft: (await advertise?.('peer', peer)) ?? `127.0.0.1:${peer}`,
      folder: this.folder,
    };
    const tls = mode === 'off' ? [] : [`--tls-dir=${this.tlsDir}`, `--tls-mode=${mode}`, `--peer-tls-mode=${mode}`];
    const process = new NodeProcess(addresses, [...stableLeader, ...longTimeouts, ...tls, ...flags], [], env);
    this.defer(() => process.stop('SIGKILL'));
    process.start(`--http-bind=${bind}:${http}`, `--raft-bind=${bind}:${peer}`, '--dial-backoff-max-ms=10');
    const node = new ProbedNode(process, { http, peer }, mode === 'off' ? null : this.secureContext);
    await node.untilOk('GET', '/readyz');
    return node;
  }

  async proxy(port: number, host = '127.0.0.1'): Promise<CuttingProxy> {
    const proxy = await CuttingProxy.start({ host, port }, this.random.fork());
    this.defer(proxy.close.bind(proxy));
    return proxy;
  }

  /** Terminates TLS in front of a plain server. @returns The port. */
  async withTls(port: number): Promise<number> {
    const server = createServer(new SecureClient(this.tlsDir).certificates(), (socket) => {
      pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.defer(() => server.close());
    return (server.address() as AddressInfo).port;
  }

  /** Cleanups run in reverse order. */
  defer(cleanup: () => unknown): void {
    this.cleanups.unshift(cleanup);
  }

  async destroy(): Promise<void> {
    for (const cleanup of this.cleanups) {
      await cleanup();
    }
    await rm(this.folder, { recursive: true, force: true });
  }
}
