import { TLSSocket } from 'node:tls';
import type { FastifyRequest } from 'fastify';
import { Problem } from '../../services/context/problem.js';
import { timeRefusal } from '../../services/context/time-refusal.js';
import { certificateFault, isValidityFault } from '../../platform/tls/certificate-fault.js';
import type { ResponseSender } from '../responses/response-sender.js';
import type { RequestHook } from './request-hook.js';

/** The probes of Kubernetes present no certificate. */
const probePaths = ['/livez', '/readyz'];

/** Refuses a request whose connection has no certificate from the client CA, and says why. */
export function requireClientCertificate(sender: ResponseSender): RequestHook {
  return (request, reply, done) => {
    const problem = certificateProblem(request);
    if (problem === null) {
      done();
    } else {
      sender.refuse(reply, problem);
    }
  };
}

/** Whether a request has a certificate from the client CA, or is a probe. */
export function isCertifiedOrProbe({ raw: { socket }, routeOptions }: FastifyRequest): boolean {
  return (socket instanceof TLSSocket && socket.authorized) || probePaths.includes(routeOptions.url ?? '');
}

function certificateProblem(request: FastifyRequest): Problem | null {
  const { socket } = request.raw;
  if (isCertifiedOrProbe(request)) {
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
