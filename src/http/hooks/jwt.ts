import { Problem } from '../../services/context/problem.js';
import type { JwtVerifier } from '../../services/jwt/jwt-verifier.js';
import type { RequestHook } from './request-hook.js';

/**
 * Tells a JWT from a token, which is `ID.SECRET`: the part before the first dot is longer in a JWT than in an issued
 * token.
 */
const jwtStart = /^bearer +(?=[\w-]{20})/i;

/**
 * Sets `request.jwt` to the JWT's identity, or to why it is invalid. `TokenGuard` acts on that. Null if no issuer is
 * configured.
 */
export function verifyJwts(verifier: JwtVerifier): RequestHook | null {
  if (verifier.issuers.length === 0) {
    return null;
  }
  return (request, reply, done) => {
    const { authorization = '' } = request.headers;
    const [scheme] = jwtStart.exec(authorization) ?? [];
    const jwt = scheme === undefined ? null : authorization.slice(scheme.length);
    request.jwt = jwt === null ? null : (verifier.known(jwt) ?? null);
    if (jwt === null || request.jwt !== null) {
      done();
      return;
    }
    verifier.verify(jwt).then((outcome) => {
      request.jwt = outcome;
      if (outcome instanceof Problem && outcome.code === 'NOT_READY') {
        // A load balancer picks a node for each connection, and another node may have the key.
        reply.header('connection', 'close');
      }
      done();
    }, done);
  };
}
