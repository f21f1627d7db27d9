/**
 * An application of the built client, without a handler for uncaught errors. It runs the operation that each message names, and replies
 * with `done` or the code of the error. To `busy`, it replies whether a client is still at work.
 * It never closes a client, because that would hide a leaked socket.
 */
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { RaftdbClient } from 'raftdb-client';

const [endpoints, caFile] = process.argv.slice(2);
const tls = endpoints.startsWith('https:') ? { ca: readFileSync(caFile) } : undefined;
const large = 'x'.repeat(100_000);
let backup;

const operations = {
  async calls(client) {
    await client.put('a', large);
    await Promise.all([client.get('a'), client.get('b')]);
  },
  async watch(client) {
    const events = client.watch({ initial: true });
    await events.next();
    await events.return();
  },
  lock: (client) => client.lock('lock', { ttl: '10m' }, () => undefined),
  async backup(client) {
    await buffer((await client.backup()).bytes);
  },
  async restore(client) {
    backup ??= await buffer((await client.backup()).bytes);
    await client.restore(() => Readable.from([backup]));
  },
  'refused upload': (client) => client.put('a', large.repeat(40)),
};

process.on('message', (name) => {
  if (name === 'busy') {
    // Each request and each pause before a retry has a timer.
    process.send(process.getActiveResourcesInfo().includes('Timeout'));
    return;
  }
  operations[name](new RaftdbClient({ endpoints, tls, timeoutMs: 90_000 })).then(
    () => process.send('done'),
    (error) => process.send(error.code ?? error.stack),
  );
});
