import { once } from 'node:events';
import { Random } from '../../../../src/shared/lib/random.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { freePorts } from '../../../support/ports.js';
import { Link, passing } from '../../../tools/chaos/network/link.js';
import { TcpProxy } from '../../../tools/chaos/network/tcp-proxy.js';
import type { FindRoute } from '../../../tools/chaos/network/tcp-proxy.js';

/** What one running node sends to another. Both get a proxy, since a node also sends on connections that it accepted. */
export class PeerLink {
  private readonly link = new Link('sender', 'receiver');
  private readonly proxies: TcpProxy[] = [];

  /** Restarts both nodes, one after the other. */
  static async start({ from, to }: Readonly<Record<'from' | 'to', NodeProcess>>): Promise<PeerLink> {
    const started = new PeerLink();
    await started.moveBehindProxy(from, to, 'back');
    await started.moveBehindProxy(to, from, 'there');
    return started;
  }

  hold(): void {
    this.link.set({ kind: 'hold' });
  }

  release(): void {
    this.link.set(passing);
  }

  async close(): Promise<void> {
    await Promise.all(this.proxies.map((proxy) => proxy.close()));
  }

  private async moveBehindProxy(node: NodeProcess, dialler: NodeProcess, way: 'there' | 'back'): Promise<void> {
    const [targetPort = 0] = await freePorts(1);
    const open = new Link('any', 'any');
    const findRoute: FindRoute = async (socket) => {
      socket.once('data', () => socket.pause());
      // The greeting names the node that dials.
      const [head] = (await once(socket, 'data')) as [Buffer];
      return { targetPort, head, there: open, back: open, ...(head.includes(dialler.id) && { [way]: this.link }) };
    };
    await node.stop('SIGTERM');
    this.proxies.push(await TcpProxy.listen(findRoute, new Random(1), Number(node.addresses.raft.split(':')[1])));
    node.start(`--raft-bind=127.0.0.1:${targetPort}`);
    await node.ready();
  }
}
