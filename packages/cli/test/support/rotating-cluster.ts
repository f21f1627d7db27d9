import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../../../src/platform/tls/issue-certificates.js';
import { at } from '../../../../src/shared/lib/assert.js';
import type { CreatedToken } from '../../../../src/shared/protocol/tokens.js';
import { askNode } from '../../../../test/support/cluster/ask-node.js';
import { LaunchedNode } from '../../../../test/support/cluster/launched-node.js';
import { patienceMs, until } from '../../../../test/support/eventually.js';
import { freePorts } from '../../../../test/support/ports.js';
import { swapLink } from '../../../../test/support/replace-files.js';
import type { Files } from '../../../../test/support/replace-files.js';
import { valid } from '../../../../test/support/tls-folder.js';
import { RaftdbClient } from '../../../client/src/index.js';

const rootSecret = 'r'.repeat(40);

/**
 * Three nodes that require tokens and client certificates, and a folder `app` with the files of one client. Each rotation brings a new
 * authority and a new token. Those of the rotation before stay valid, and older ones do not.
 */
export class RotatingCluster {
  nodes: LaunchedNode[] = [];
  private readonly authorities: IssuedCertificate[] = [];
  private readonly tokenIds: string[] = [];

  constructor(private readonly folder: string) {}

  get endpoints(): string {
    return this.nodes.map(({ plan }) => plan.httpAddr).join();
  }

  async start(): Promise<void> {
    const { folder } = this;
    const [ports, tls, root] = [await freePorts(6), join(folder, 'tls'), join(folder, 'root')];
    writeFileSync(root, rootSecret, { mode: 0o600 });
    this.authorities.push(await makeAuthority('authority 0', valid));
    await this.renewNodes();
    this.nodes = [0, 1, 2].map((place) => {
      const id = `node${place}`;
      mkdirSync(join(folder, id));
      return new LaunchedNode({
        ...{
          id,
          dataDir: join(folder, id),
          logFile: join(folder, `${id}.log`),
          caFile: join(folder, 'present-ca.crt'),
        },
        httpAddr: `localhost:${at(ports, place)}`,
        raftAddr: `localhost:${at(ports, place + 3)}`,
        joinAddr: place === 0 ? null : `localhost:${at(ports, 0)}`,
        flags: ['--tls-dir', tls, '--tls-client-ca', join(tls, 'ca.crt'), '--root-token-file', root],
      });
    });
    await this.renewClient();
  }

  async rotate(): Promise<void> {
    await this.renewNodes();
    await this.renewClient();
  }

  async crash(place: number): Promise<void> {
    const node = at(this.nodes, place);
    node.kill();
    await node.stop(0);
    this.nodes[place] = new LaunchedNode(node.plan);
    await this.ready();
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop(0)));
  }

  private async renewNodes(): Promise<void> {
    const { authorities, folder } = this;
    authorities.push(await makeAuthority(`authority ${authorities.length}`, valid));
    writeFileSync(join(folder, 'present-ca.crt'), at(authorities, authorities.length - 2).cert);
    await swapLink(join(folder, 'tls'), await this.issue());
  }

  private async renewClient(): Promise<void> {
    await this.ready();
    const files = await this.issue();
    const tls = { ca: files['ca.crt'], cert: files['tls.crt'], key: files['tls.key'] };
    const admin = new RaftdbClient({
      endpoints: this.endpoints,
      tls,
      token: `root.${rootSecret}`,
      timeoutMs: patienceMs,
    });
    const name = `app${this.authorities.length}`;
    const body = { name, rules: [{ access: 'write', prefix: 'app/' }] };
    const { id, token } = await admin.request<CreatedToken>('POST', '/token', { body, idempotencyKey: name });
    await swapLink(join(this.folder, 'app'), { ...files, token });
    if (this.tokenIds.push(id) > 2) {
      await admin.request('DELETE', `/token/${String(this.tokenIds.shift())}`);
    }
    await admin.close();
  }

  /** The newest authority is trusted already, and signs from the next rotation on. */
  private async issue(): Promise<Files> {
    const { authorities } = this;
    const { cert, key } = await issueCertificate(at(authorities, authorities.length - 2), ['localhost'], valid);
    const trusted = authorities.slice(-3).map((authority) => authority.cert);
    return { 'tls.crt': cert, 'tls.key': key, 'ca.crt': trusted.join('') };
  }

  /** Also waits until each node shows the present certificate. */
  private async ready(): Promise<void> {
    for (const { plan } of this.nodes) {
      await until(async () => (await askNode(plan, '/readyz'))?.status === 200, `${plan.id} is ready`);
    }
  }
}
