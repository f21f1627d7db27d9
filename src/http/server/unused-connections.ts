import type { IncomingMessage, Server } from 'node:http';

type Socket = IncomingMessage['socket'];

/**
 * The connections that have not brought a whole request yet. Browsers and load balancers open some in advance. Node does not count them
 * as idle, so a server that closes would wait for them.
 */
export class UnusedConnections {
  private readonly sockets = new Set<Socket>();

  /** Closes them whenever the server closes its idle connections, as it does when it stops to listen. */
  closeWith(server: Server): void {
    server.on('connection', (socket: Socket) => {
      this.add(socket);
    });
    const closeIdle = server.closeIdleConnections.bind(server);
    server.closeIdleConnections = (): void => {
      closeIdle();
      this.sockets.forEach((socket) => {
        socket.destroy();
      });
    };
  }

  add(socket: Socket): void {
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
  }

  /** Called when something came on the connection: whoever handles that also closes it. */
  delete(socket: Socket): void {
    this.sockets.delete(socket);
  }
}
