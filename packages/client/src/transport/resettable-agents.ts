import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { AgentOptions, RequestOptions } from 'node:https';
import { connect } from 'node:net';
import type { NetConnectOpts, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { NotSentError } from './transport.js';

/** The TCP socket of each connection that these agents have opened. */
const tcpSockets = new WeakMap<Duplex, Socket>();

/**
 * Resets an established connection, which discards its unsent bytes. After an ordinary close the kernel retransmits them for minutes,
 * so an abandoned write would take the link from its retry.
 *
 * @returns False if the connection is not TCP or is closing already. Nothing was done then.
 */
export function resetConnection(connection: Duplex | null): boolean {
  const tcp = connection?.writable === true ? tcpSockets.get(connection) : undefined;
  tcp?.resetAndDestroy();
  return tcp !== undefined;
}

export class TcpAgent extends HttpAgent {
  override createConnection(options: RequestOptions): Duplex {
    const tcp = connect(options as NetConnectOpts);
    return adopt({ connection: tcp, tcp });
  }
}

/** Opens the TCP socket itself, because a TLS socket can neither be reset nor reveal the one below it. */
export interface TlsAgent extends HttpsAgent {
  /** The socket that was opened for the request just made, if any. While it connects, only destroying it with an error ends the request. */
  takeDialing(): Socket | null;
}

/** The class is defined on use, so that raftctl loads TLS only if it needs it. */
export function newTlsAgent(agentOptions?: AgentOptions): TlsAgent {
  class Agent extends HttpsAgent {
    private dialing: Socket | null = null;

    takeDialing(): Socket | null {
      const { dialing } = this;
      this.dialing = null;
      return dialing;
    }

    /** TLS starts only once TCP is connected: a socket replaces its handle for each address that it tries, and TLS would keep the first. */
    override createConnection(
      options: RequestOptions,
      done: (error: Error | null, connection: Duplex) => void,
    ): Duplex | undefined {
      // The agent of an interceptor, such as nock or msw, wraps this one and needs the connection at once.
      if (options.agent !== this) {
        return keepErrorListener(super.createConnection(options) as Socket);
      }
      const tcp = connect(options as NetConnectOpts);
      const fail = done as (error: Error) => void;
      this.dialing = tcp;
      tcp.once('error', fail).once('connect', () => {
        try {
          // The base class resumes sessions, sends the server name and verifies the certificate.
          const secure = super.createConnection({ ...options, socket: tcp } as RequestOptions) as Socket;
          expectHandshake(secure);
          done(null, adopt({ connection: secure, tcp: tcp.off('error', fail) }));
        } catch (error) {
          tcp.destroy(new NotSentError(error, true));
        }
      });
      return undefined;
    }
  }
  return new Agent(agentOptions);
}

/**
 * Makes a connection resettable, and gives it an error listener for life. Node has none while it returns a connection to the pool,
 * which is when it reports a write that failed after an early response.
 */
function adopt({ connection, tcp }: Record<'connection' | 'tcp', Socket>): Socket {
  tcpSockets.set(connection, tcp);
  return connection.on('error', () => undefined);
}

/**
 * Node destroys a connected socket that has unread bytes when a request gets it, and so would one whose server has already responded
 * to the handshake. This hides the method by which it looks, until the handshake is complete.
 */
function expectHandshake(secure: Socket): void {
  const handle = (secure as Socket & { readonly _handle: { hasPendingRead?: undefined } })._handle;
  handle.hasPendingRead = undefined;
  secure.once('secureConnect', () => delete handle.hasPendingRead);
}

/** An interceptor removes all listeners when its request ends. During a handshake, the error of the canceled write follows after that. */
function keepErrorListener(socket: Socket): Socket {
  const removeAll = socket.removeAllListeners.bind(socket);
  socket.removeAllListeners = (...event: [] | [string]): Socket => removeAll(...event).on('error', () => undefined);
  return socket;
}
