import { RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';

const clients: RaftdbClient[] = [];

/** A client that {@link closeClients} closes. */
export function connect(options: ClientOptions): RaftdbClient {
  const client = new RaftdbClient(options);
  clients.push(client);
  return client;
}

export async function closeClients(): Promise<void> {
  await Promise.all(clients.splice(0).map((client) => client.close()));
}
