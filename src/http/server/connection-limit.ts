import { Logger } from '@nestjs/common';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { Problem } from '../../services/context/problem.js';
import { connectionsAllowed, readLimits } from './open-files.js';

/** Connections above the limit, on which probes are served and other requests are refused. */
const RESERVE = 64;

/**
 * The limit on connections, which counts TCP sockets, including those in a TLS handshake. Refused clients get a
 * response: if their connections were only closed, they and the probes of Kubernetes would take the node for dead.
 */
export class ConnectionLimit {
  /** Called for each request that is refused. */
  onRefused: () => void = () => undefined;
  private readonly log = new ThrottledLogger(new Logger('Http'), performance);
  /** Connections on which all requests are served. */
  private readonly connectionsMax: number;
  /** What an operator must raise to allow more. */
  private readonly bound: string;

  /** @param configuredMax - Lowered to fit the limit of open files, beyond which the system would drop connections. */
  constructor(configuredMax: number) {
    const allowed = connectionsAllowed(readLimits());
    const isAllowed = configuredMax + RESERVE <= allowed;
    this.connectionsMax = isAllowed ? configuredMax : Math.max(1, allowed - RESERVE);
    this.bound = isAllowed ? 'http-connections-max' : 'the limit of open files (ulimit -n)';
  }

  /** Beyond this many sockets, the server accepts none. */
  get socketsMax(): number {
    return this.connectionsMax + RESERVE;
  }

  /** Whether a new connection is within the limit. Warns if it is not. @param openCount - Includes the new one. */
  admits(openCount: number): boolean {
    if (openCount <= this.connectionsMax) {
      return true;
    }
    const line = `${this.connectionsMax} HTTP connections are open: further ones are refused, except for probes, until some close; raise ${this.bound} for more`;
    this.log.sometimes('warn', 'limit', line);
    return false;
  }

  /** Counts a refused request. @returns The problem to respond with. */
  refuse(): Problem {
    this.onRefused();
    return new Problem(
      'OVERLOADED',
      `This node has reached its limit of ${this.connectionsMax} connections, set by ${this.bound}; nothing was changed. Retry later or on another node, and reuse connections.`,
    );
  }
}
