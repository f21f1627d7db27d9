import type { IncomingMessage, Server } from 'node:http';
import { Logger } from '@nestjs/common';
import { ThrottledLogger } from '../../lib/throttled-logger.js';
import type { Metrics } from '../../metrics/metrics.js';
import { Problem } from '../../services/context/problem.js';

type Socket = IncomingMessage['socket'];

/** Connections above the limit, on which probes are answered and other requests are refused. */
const RESERVE = 64;

/**
 * Limits the number of connections. Refused clients get an answer: if their connections were just closed, they and the probes of Kubernetes
 * would take the node for dead.
 */
export class ConnectionLimit {
  private readonly log = new ThrottledLogger(new Logger('Http'), performance);
  /** By their addresses: with TLS a request has another socket than its connection. */
  private readonly beyond = new Set<string>();
  private open = 0;

  /** Connections on which all requests are answered. */
  private readonly connectionsMax: number;
  /** What has to be raised for more. */
  private readonly bound: string;

  /**
   * @param connectionsMax - The setting.
   * @param allowed - As many connections does the system allow. Beyond that it would close them without an answer.
   */
  constructor(
    server: Server,
    { connectionsMax, allowed }: { readonly connectionsMax: number; readonly allowed: number },
    private readonly metrics: Pick<Metrics, 'httpConnections' | 'httpConnectionsRefused'>,
  ) {
    const isAllowed = connectionsMax + RESERVE <= allowed;
    this.connectionsMax = isAllowed ? connectionsMax : Math.max(1, allowed - RESERVE);
    this.bound = isAllowed ? 'http-connections-max' : 'the limit of open files (ulimit -n)';
    server.maxConnections = this.connectionsMax + RESERVE;
    server.on('connection', (socket: Socket) => {
      this.take(socket);
    });
    // Closed by Node without an answer.
    server.on('drop', () => {
      metrics.httpConnectionsRefused.inc();
    });
  }

  /** Whether there were too many connections when this one opened. */
  isBeyond(socket: Socket): boolean {
    return this.beyond.size > 0 && this.beyond.has(nameOf(socket));
  }

  /** Counts a refused request. @returns The answer to it. */
  refuse(): Problem {
    this.metrics.httpConnectionsRefused.inc();
    return new Problem(
      'OVERLOADED',
      `This node has reached its limit of ${this.connectionsMax} connections, set by ${this.bound}; nothing was changed. Retry later or on another node, and reuse connections.`,
    );
  }

  private take(socket: Socket): void {
    this.open += 1;
    this.metrics.httpConnections.set(this.open);
    if (this.open > this.connectionsMax) {
      const name = nameOf(socket);
      this.beyond.add(name);
      socket.once('close', () => this.beyond.delete(name));
      this.log.sometimes(
        'warn',
        'limit',
        `${this.connectionsMax} HTTP connections are open: further ones are refused, except for probes, until some close; raise ${this.bound} for more`,
      );
    }
    socket.once('close', () => {
      this.open -= 1;
      this.metrics.httpConnections.set(this.open);
    });
  }
}

function nameOf({ remoteAddress = '', remotePort = 0, localAddress = '' }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
