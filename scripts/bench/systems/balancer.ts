import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

/** A TCP load balancer on the loopback interface. It picks a random node for each connection, and has no health checks. */
export class Balancer {
  private readonly server = createServer({ noDelay: true }, (socket) => {
    this.forward(socket);
  });

  /** @param targets - The URLs of the nodes that get new connections. */
  private constructor(public targets: readonly string[]) {}

  /** It runs until this process ends. */
  static async start(targets: readonly string[]): Promise<Balancer> {
    const balancer = new Balancer(targets);
    await once(balancer.server.unref().listen({ host: '127.0.0.1', port: 0, backlog: 4096 }), 'listening');
    return balancer;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  private forward(client: Socket): void {
    const { hostname, port } = new URL(this.targets[randomInt(this.targets.length)] ?? '');
    const node = connect({ host: hostname, port: Number(port), noDelay: true });
    client.on('error', () => node.destroy()).pipe(node);
    node.on('error', () => client.destroy()).pipe(client);
  }
}
