import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import type { Context } from './scenario.js';

/** Forwards a port of `--host-address` to a server on the loopback interface. @returns The URL that pods use. */
export async function expose({ options, defer }: Context, localUrl: string): Promise<URL> {
  const url = new URL(localUrl);
  const target = { host: url.hostname, port: Number(url.port), noDelay: true };
  const server = createServer({ noDelay: true }, (socket) => {
    pipeline(socket, connect(target), socket, () => socket.destroy());
  });
  await once(server.listen(0, options['host-address']), 'listening');
  defer(() => void server.close());
  url.hostname = options['host-address'];
  url.port = String((server.address() as AddressInfo).port);
  return url;
}
