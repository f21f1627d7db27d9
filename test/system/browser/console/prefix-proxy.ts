import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { posix } from 'node:path';

/** Serves a node under a path prefix, and nothing beside it, while `work` runs. */
export async function withPrefixProxy(
  { nodeUrl, prefix, port = 0 }: { readonly nodeUrl: string; readonly prefix: string; readonly port?: number },
  work: (port: number) => Promise<void>,
): Promise<void> {
  const server = createServer((incoming, outgoing) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith(`${prefix}/`)) {
      outgoing.writeHead(404).end();
      return;
    }
    const forwarded = request(
      nodeUrl,
      { path: normalized(url.slice(prefix.length)), method, headers, agent: false },
      (response) => {
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
      },
    );
    incoming.pipe(forwarded).on('error', () => outgoing.destroy());
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  try {
    await work((server.address() as AddressInfo).port);
  } finally {
    server.close().closeAllConnections();
  }
}

/** As nginx does when it strips a prefix: decodes the path, merges slashes and resolves dots. */
function normalized(url: string): string {
  return url.replace(/^[^?]*/, (path) =>
    posix.normalize(decodeURIComponent(path)).split('/').map(encodeURIComponent).join('/'),
  );
}
