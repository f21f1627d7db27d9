import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { Logger } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { ThrottledLogger } from '../../lib/throttled-logger.js';
import { Problem } from '../../services/context/problem.js';
import { timeRefusal } from '../../services/context/time-refusal.js';
import { certificateFault, isValidityFault } from '../../tls/certificate-fault.js';
import { MixedPort } from '../../tls/mixed-port.js';
import type { RenewedCertificates } from '../../tls/renewed-certificates.js';
import { acceptedBytesOf, isWriteBlocked, tcpSocketOf } from '../connections/node-internals.js';
import { refuseOnSocket } from './client-errors.js';
import type { UnusedConnections } from './unused-connections.js';

export interface SecurePortOptions {
  readonly certificates: RenewedCertificates;
  /** Whether clients without TLS are served too. */
  readonly takesPlain: boolean;
  readonly handshakeTimeoutMs: number;
  readonly unused: UnusedConnections;
}

/** Probes of Kubernetes show no certificate. */
const openPaths = ['/livez', '/readyz'];

/** How often a connection is checked once its client has stopped sending, in milliseconds. */
const STUCK_CHECK_MS = 500;

/** Lets a server of Node that was made for plain HTTP take TLS, with all of its limits. */
export function takeTls(
  server: Server,
  { certificates, takesPlain, handshakeTimeoutMs, unused }: SecurePortOptions,
): void {
  const log = new ThrottledLogger(new Logger('Http'), performance);
  const listeners = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  const accept = (socket: Socket): void => {
    listeners.forEach((listener) => {
      listener.call(server, socket);
    });
  };
  const plain = new Problem('BAD_REQUEST', 'This port requires HTTPS. Use https:// instead of http://.');
  const port = new MixedPort({
    certificates,
    // Whether a certificate is asked for and counts is decided for each request, so that the client gets an answer.
    tls: { minVersion: 'TLSv1.2', requestCert: certificates.current.ca !== null, rejectUnauthorized: false },
    handshakeTimeoutMs,
    onSecure: (socket) => {
      accept(deferEnd(socket).once('end', closeIfStuck));
    },
    onPlain: takesPlain
      ? accept
      : (socket) => {
          refuseOnSocket(socket, plain);
        },
    onFailure: (reason, from) => {
      log.sometimes('warn', reason, `TLS handshake with a client at ${from} failed: ${reason}`);
    },
  });
  server.on('connection', (socket: Socket) => {
    unused.add(socket);
    socket.once('data', () => {
      unused.delete(socket);
    });
    port.take(socket);
  });
}

/**
 * Node stops writing to a connection once its client has stopped sending. TLS reports that in the same turn as the last request, which may
 * still wait for its batch. TCP reports it a turn later.
 */
function deferEnd(socket: TLSSocket): TLSSocket {
  const push = socket.push.bind(socket);
  socket.push = (chunk: unknown, encoding): boolean => {
    if (chunk !== null) {
      return push(chunk, encoding);
    }
    setImmediate(() => {
      push(null);
      // A paused stream ends only when it is read.
      socket.read(0);
    });
    return false;
  };
  return socket;
}

/**
 * If a write of TLS itself fails, such as that of the session tickets after a reset, Node 24 reports no error and never completes another
 * write. The connection only ends, and would wait for its response forever. One whose client still reads stays open.
 */
function closeIfStuck(this: TLSSocket): void {
  const tcp = tcpSocketOf(this);
  let acceptedBytes = -1;
  const checks = setInterval(() => {
    if (acceptedBytesOf(tcp) === acceptedBytes && !isWriteBlocked(tcp)) {
      this.destroy();
    }
    acceptedBytes = acceptedBytesOf(tcp);
  }, STUCK_CHECK_MS).unref();
  this.once('close', () => {
    clearInterval(checks);
  });
}

/** The refusal of a request without a certificate that the node asks for; null: it is let in. */
export function certificateProblem({ raw, routeOptions }: FastifyRequest): Problem | null {
  const { socket } = raw;
  if ((socket instanceof TLSSocket && socket.authorized) || openPaths.includes(routeOptions.url ?? '')) {
    return null;
  }
  const reason = socket instanceof TLSSocket ? faultOf(socket) : 'the connection is not secure';
  const detail = `A client certificate signed by the client CA is required (${reason}).`;
  const isForTime = socket instanceof TLSSocket && isValidityFault(String(socket.authorizationError));
  return isForTime ? timeRefusal(detail) : new Problem('UNAUTHENTICATED', detail);
}

function faultOf(socket: TLSSocket): string {
  const code = String(socket.authorizationError);
  return socket.getPeerX509Certificate() === undefined ? 'none was presented' : (certificateFault(code) ?? code);
}
