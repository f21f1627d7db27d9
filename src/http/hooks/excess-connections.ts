import { Connection } from '../connections/connection.js';
import type { ConnectionLimit } from '../server/connection-limit.js';
import type { RequestHook } from './request-hook.js';

/**
 * A connection that opened beyond the connection limit gets one response, which is a refusal unless the request is a
 * probe.
 *
 * @throws Problem OVERLOADED.
 */
export function refuseExcessConnections(limit: ConnectionLimit): RequestHook {
  return (request, reply, done) => {
    if (Connection.of(request.raw.socket)?.isBeyondLimit === true) {
      reply.header('connection', 'close');
      if (request.routeOptions.config.isForProbes !== true) {
        throw limit.refuse();
      }
    }
    done();
  };
}
