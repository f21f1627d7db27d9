import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';

/** Below the ports that the system uses for outgoing connections, which can take one at any time. */
const range = { from: 10_000, until: 32_000 };

/** Ports that this process has returned. Nothing may listen on them yet. */
const given = new Set<number>();

/** Finds a port of 127.0.0.1 on which nothing listens. Each call returns another one. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(range.from, range.until);
    if (!given.has(port) && (await canListen(port))) {
      given.add(port);
      return port;
    }
  }
}

async function canListen(port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
  } catch {
    return false;
  }
  server.close();
  await once(server, 'close');
  return true;
}
