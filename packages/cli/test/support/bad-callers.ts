import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { Random } from '../../../../src/shared/lib/random.js';
import { shuffled } from '../../../../test/support/draw.js';

const head = (line: string, ...headers: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: localhost', ...headers, '', ''].join('\r\n');

const upload = '1'.repeat(900_000);

/** What callers send. The keys under `app/large/` must take many megabytes, and somebody must hold the lock `app/lock`. */
const requests = [
  '',
  'GET /key/app/a HT',
  head('GET /watch?prefix=app/large/&initial=true', 'Accept: application/x-ndjson; heartbeat=true'),
  head('GET /watch?prefix=app/large/&initial=true&wait=10m'),
  head('GET /watch?prefix=app/large/&since=0&wait=10m'),
  head('GET /watch?key=app/quiet&wait=10m'),
  head('GET /watch?lock=app/lock'),
  head('GET /key?prefix=app/large/&limit=6'),
  head('GET /key/app/large/0').repeat(4),
  head('PUT /key/app/upload', 'Content-Length: 1000000') + upload,
  `${head('PUT /key/app/upload', 'Transfer-Encoding: chunked')}f4240\r\n${upload}`,
  `${head('POST /lock/app/lock?wait=10m', 'Content-Length: 12')}{"ttl":"1h"}`,
];

/** What they do after that. */
const manners: readonly ((socket: Socket, random: Random) => void)[] = [
  function silent(socket) {
    socket.pause();
  },
  function slow(socket) {
    const timer = setInterval(() => void socket.read(Math.min(4096, socket.readableLength)), 100);
    socket.once('close', () => {
      clearInterval(timer);
    });
  },
  function halfClosed(socket) {
    socket.end();
  },
  function gone(socket, random) {
    setTimeout(() => socket.destroy(), random.between({ from: 0, until: 2000 }));
  },
];

/** Opens a connection for each request in each manner, several times. */
export function startBadCallers(path: string, copies: number, random: Random): Socket[] {
  const all = requests.flatMap((request) => manners.map((manner) => ({ request, manner })));
  return shuffled(random, Array.from({ length: copies }, () => all).flat()).map(({ request, manner }) => {
    const socket = connect({ path, allowHalfOpen: true }).on('error', () => undefined);
    socket.write(request);
    manner(socket, random);
    return socket;
  });
}
