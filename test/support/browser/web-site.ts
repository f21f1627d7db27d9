import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A site of one page. */
export class WebSite {
  private constructor(
    private readonly server: Server,
    /** As browsers name it to others. */
    readonly origin: string,
  ) {}

  /** @param page - Makes the HTML of each visit. */
  static async start(page: () => string): Promise<WebSite> {
    const server = createServer((request, response) => {
      const isPage = request.url === '/';
      response.writeHead(isPage ? 200 : 404, { 'content-type': 'text/html; charset=utf-8' });
      response.end(isPage ? page() : '');
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return new WebSite(server, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    this.server.close();
    await once(this.server, 'close');
  }
}
