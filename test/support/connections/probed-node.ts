import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { buffer } from 'node:stream/consumers';
import type { SecureContext } from 'node:tls';
import { expect } from '@jest/globals';
import type { NodeProcess } from '../cluster/node-process.js';
import { patienceMs } from '../eventually.js';
import { openConnections } from './open-connections.js';

/** A node that is observed without keeping a connection to it, so that its sockets can be counted exactly. */
export class ProbedNode {
  /** @param secureContext - Null for a node without TLS. */
  constructor(
    readonly process: NodeProcess,
    readonly ports: { readonly http: number; readonly peer: number },
    private readonly secureContext: SecureContext | null,
  ) {}

  async request(method: string, path: string, body?: string): Promise<{ status: number; body: Buffer }> {
    const { secureContext } = this;
    const signal = AbortSignal.timeout(patienceMs);
    const options = { host: '127.0.0.1', port: this.ports.http, method, path, agent: false, secureContext, signal };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      (secureContext === null ? httpRequest : httpsRequest)(options, resolve).on('error', reject).end(body);
    });
    return { status: response.statusCode ?? 0, body: await buffer(response) };
  }

  /** The sum of all series of a metric. */
  async metric(name: string): Promise<number> {
    const { body } = await this.request('GET', '/metrics');
    const series = [...body.toString().matchAll(new RegExp(`^raftdb_${name}(?:{.*})? (\\S+)$`, 'gm'))];
    return series.reduce((sum, [, value]) => sum + Number(value), 0);
  }

  async untilMetric(name: string, value: number): Promise<void> {
    await this.process.until(async () => (await this.metric(name)) === value, `at ${name} = ${value}`);
  }

  async untilOk(method: string, path: string, body?: string): Promise<void> {
    await this.process.until(async () => (await this.request(method, path, body)).status === 200, `serving ${path}`);
  }

  async untilConnections(count: number): Promise<void> {
    await this.process.until(
      async () => (await openConnections(this.process.pid)) === count,
      `at ${count} connections`,
    );
  }

  /** The node runs, holds nothing for closed connections, and serves. @param connections - How many it needs while it is idle. */
  async expectHealthy(connections = 0): Promise<void> {
    await this.untilConnections(connections);
    await this.untilMetric('watches', 0);
    await this.untilMetric('lock_waits', 0);
    await this.untilMetric('http_connections', 1);
    expect((await this.request('GET', '/key?countOnly=true&level=consistent')).status).toBe(200);
  }
}
