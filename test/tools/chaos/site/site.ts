import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { RaftdbClient } from '../../../../packages/client/src/index.js';
import { shippedNode } from '../../../support/cluster/shipped-node.js';
import { applicationPrefix, counterKey } from '../availability/protocol.js';
import { holdersPrefix } from '../holders/settings.js';
import type { Network } from '../network/network.js';
import { rootSecret } from '../workload/http-request.js';
import { Certificates, hostOf } from './certificates.js';
import { startIssuer } from './issuer.js';
import type { Issuer } from './issuer.js';
import { NameServers } from './name-servers.js';
import { replaceFile } from './replace-file.js';

/** The nodes that a cluster can grow to. */
export const nodeIds: readonly string[] = ['node01', 'node02', 'node03', 'node04', 'node05'];

/** How to start Node.js with the host names of the run and a wall clock of its own. */
export interface Machine {
  readonly launcher: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
}

/** What surrounds a cluster that follows the production checklist: DNS, a CA, an issuer, tokens and clocks. */
export class Site {
  /** The token of clients without a JWT. Set by {@link provision}. */
  token = '';

  private constructor(
    private readonly folder: string,
    readonly certificates: Certificates,
    readonly issuer: Issuer,
    /** Null without root. Names then come from a file, and lookups cannot fail. */
    readonly nameServers: NameServers | null,
  ) {}

  static async start(folder: string, network: Network): Promise<Site> {
    const hosts = [...nodeIds, 'issuer', 'postgres'].map(hostOf);
    await mkdir(folder);
    replaceFile(join(folder, 'root-token'), rootSecret);
    replaceFile(join(folder, 'hosts'), JSON.stringify(Object.fromEntries(hosts.map((host) => [host, '127.0.0.1']))));
    const certificates = await Certificates.create(folder);
    const certificate = await certificates.issue('issuer');
    const issuer = await startIssuer(network, { host: hostOf('issuer'), certificate, jwtFile: join(folder, 'jwt') });
    return new Site(folder, certificates, issuer, await NameServers.start(folder, hosts));
  }

  /** The client options with which an application verifies the nodes and sends its JWT. */
  get access(): { readonly tls: { readonly ca: string }; readonly tokenFile: string } {
    return { tls: { ca: this.certificates.authority.cert }, tokenFile: join(this.folder, 'jwt') };
  }

  /** @param preloads - Further modules that run before the program. */
  machine(id: string, ...preloads: readonly URL[]): Machine {
    const own = ['wall-clock.mjs', ...(this.nameServers === null ? ['../../../support/cluster/hosts-file.mjs'] : [])];
    const modules = [...own.map((path) => new URL(path, import.meta.url)), ...preloads];
    const node = [shippedNode, ...modules.map(({ href }) => `--import=${href}`)] as const;
    return {
      launcher: this.nameServers === null ? node : [...this.nameServers.launcher, ...node],
      env: { NODE_OPTIONS: '', RAFTDB_TEST_HOSTS: join(this.folder, 'hosts'), CHAOS_CLOCK_FILE: this.clockFile(id) },
    };
  }

  shiftClock(id: string, offsetMs: number): void {
    replaceFile(this.clockFile(id), String(offsetMs));
  }

  /** Gives a node its certificate. @returns Its flags for TLS, tokens and JWTs. */
  async secureNode(id: string): Promise<string[]> {
    const { certificates } = this;
    return [
      ...['-tls-dir', certificates.deploy(id, await certificates.issue(id))],
      ...['-root-token-file', join(this.folder, 'root-token')],
      ...['-jwt-issuers', this.issuer.signer.setting({ caFile: certificates.caFile })],
    ];
  }

  /** Creates the tokens and schemas through the node at this port. */
  async provision(port: number): Promise<void> {
    const endpoints = `localhost:${port}`;
    const admin = new RaftdbClient({ endpoints, tls: this.access.tls, token: `root.${rootSecret}`, timeoutMs: 60_000 });
    const writing = (prefix: string) => ({ prefix, access: 'write' }) as const;
    const createToken = (body: object) =>
      admin.request<{ token: string }>('POST', '/token', { body, idempotencyKey: randomUUID() });
    try {
      ({ token: this.token } = await createToken({ name: 'clients', rules: [writing('')] }));
      await createToken({
        name: 'applications',
        rules: [applicationPrefix, holdersPrefix].map(writing),
        binding: { issuer: 'sso', subject: 'app' },
      });
      await admin.putSchema({ prefix: 'w/' }, { type: 'string' });
      await admin.putSchema({ key: counterKey }, { type: 'string', pattern: '^[0-9]+$' });
    } finally {
      await admin.close();
    }
  }

  async stop(): Promise<void> {
    this.nameServers?.close();
    await this.issuer.stop();
  }

  private clockFile(id: string): string {
    return join(this.folder, `${id}.clock`);
  }
}
