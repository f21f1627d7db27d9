import { once } from 'node:events';
import { Agent, createServer as createHttpServer, get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { describe, expect, test } from '@jest/globals';
import { Dice } from '../../tools/system-simulation/kernel/dice.js';
import { Kernel } from '../../tools/system-simulation/kernel/kernel.js';
import { SimulatedProcess } from '../../tools/system-simulation/kernel/simulated-process.js';
import { replaceSockets } from '../../tools/system-simulation/kernel/sockets.js';

const host = '127.0.0.1';

async function simulate(story: (kernel: Kernel) => Promise<void>) {
  const kernel = new Kernel(new Dice(1));
  const restore = replaceSockets(() => kernel);
  await kernel.clock.run(() => story(kernel)).finally(restore);
}

/** The names of the events of a socket, and the codes of its errors, once it has closed. */
function eventsOf(socket: Socket): Promise<string[]> {
  const events: string[] = [];
  for (const name of ['connect', 'end']) {
    socket.on(name, () => events.push(name));
  }
  socket.resume().on('error', ({ code }: NodeJS.ErrnoException) => events.push(String(code)));
  return new Promise((resolve) => socket.on('close', resolve.bind(null, events)));
}

describe.each([
  ['real', 0, (story: () => Promise<void>) => story()],
  ['simulated', 8091, simulate],
])('%s sockets', (_kind, freePort, run) => {
  async function listen(server: Server) {
    await once(server.listen(freePort, host), 'listening');
    return (server.address() as AddressInfo).port;
  }

  async function pair(allowHalfOpen = false) {
    const server = createServer({ allowHalfOpen });
    const near = connect({ port: await listen(server), host, allowHalfOpen });
    const [[far]] = await Promise.all([once(server, 'connection') as Promise<[Socket]>, once(near, 'connect')]);
    return { near, far, server: server.close() };
  }

  test('deliver what was written before the connection was up, in order', () =>
    run(async () => {
      const server = createServer((socket) => socket.pipe(socket));
      const socket = connect(await listen(server), host);
      socket.write('one ');
      socket.end('ç', 'utf8');
      expect([socket.connecting, await text(socket), socket.bytesRead, socket.bytesWritten]).toEqual([
        true,
        'one ç',
        6,
        6,
      ]);
      server.close();
    }));

  test('refuse a port that is in use, and a connection to one that is closed', () =>
    run(async () => {
      const server = createServer();
      const port = await listen(server);
      await expect(once(createServer().listen(port, host), 'listening')).rejects.toMatchObject({ code: 'EADDRINUSE' });
      await once(server.close(), 'close');
      expect(await eventsOf(connect(port, host))).toEqual(['ECONNREFUSED']);
    }));

  test.each([
    ['end', ['end'], ['end']],
    ['destroy', [], ['end']],
    ['resetAndDestroy', [], ['ECONNRESET']],
  ] as const)('tell both ends of %s()', (method, ...expected) =>
    run(async () => {
      const { near, far } = await pair();
      const events = Promise.all([near, far].map(eventsOf));
      near[method]();
      expect(await events).toEqual(expected);
    }),
  );

  test('carry a response after one end has finished', () =>
    run(async () => {
      const { near, far } = await pair(true);
      near.end();
      await once(far.resume(), 'end');
      far.end('late');
      expect(await text(near)).toBe('late');
    }));

  test('deliver what was written before destroy()', () =>
    run(async () => {
      const { near, far } = await pair();
      near.write('last', () => near.destroy());
      expect(await text(far)).toBe('last');
    }));

  test('hold a writer back until the other end reads', () =>
    run(async () => {
      const { near, far } = await pair();
      const [piece, count] = [Buffer.alloc(2 ** 20), 32];
      for (let written = 0; written < count; written += 1) {
        near.write(piece);
      }
      near.end();
      await once(far, 'readable');
      expect(near.writableLength).toBeGreaterThan(0);
      expect((await buffer(far)).byteLength).toBe(count * piece.length);
    }));

  test('close a server only after its last connection', () =>
    run(async () => {
      const { near, far, server } = await pair();
      far.resume();
      near.resume().end();
      await once(server, 'close');
      expect(far.destroyed).toBe(true);
    }));

  test("let Node's HTTP agent reuse a connection", () =>
    run(async () => {
      const server = createHttpServer(({ socket }, response) => response.end(socket.remoteAddress));
      const options = { host, port: await listen(server), agent: new Agent({ keepAlive: true }) };
      const ask = async () => {
        const request = get(options);
        const [response] = (await once(request, 'response')) as [IncomingMessage];
        return [await text(response), request.reusedSocket];
      };
      expect([await ask(), await ask()]).toEqual([
        [host, false],
        [host, true],
      ]);
      await once(server.close(), 'close');
    }));
});

test.each(['closeIdleConnections', 'closeAllConnections'] as const)(
  'a simulated HTTP server follows the order of arrival in %s()',
  (method) =>
    simulate(async () => {
      const [arrived, closed]: [number[], number[]] = [[], []];
      const server = createHttpServer((_request, response) => response.end());
      server.on('connection', (socket) => {
        const position = arrived.length;
        arrived.push(position);
        socket.prependListener('close', () => closed.push(position));
      });
      await once(server.listen(8091, host), 'listening');
      const options = { host, port: 8091, agent: new Agent({ keepAlive: true }) };
      await Promise.all(Array.from({ length: 50 }, () => once(get(options), 'response')));
      server[method]();
      await once(server.close(), 'close');
      expect(closed).toEqual(arrived);
    }),
);

describe('faults of simulated sockets', () => {
  async function remote(kernel: Kernel) {
    const process = new SimulatedProcess(kernel, 'server', '127.0.0.2');
    const received: string[] = [];
    const server = createServer((socket) => {
      socket
        .setEncoding('utf8')
        .on('data', (piece: string) => received.push(piece))
        .on('error', () => undefined);
    });
    await process.run(() => once(server.listen(8091, process.host), 'listening'));
    const dial = async () => {
      const socket = connect(8091, process.host);
      await once(socket, 'connect');
      return socket;
    };
    return { process, dial, received: () => received.join('') };
  }

  test('the kernel of a frozen process accepts connections, and keeps bytes despite a reset', () =>
    simulate(async (kernel) => {
      const { process, dial, received } = await remote(kernel);
      void process.freeze('stop', 60_000);
      const socket = await dial();
      socket.write('late', () => socket.resetAndDestroy());
      await kernel.clock.sleep(59_000);
      expect(received()).toBe('');
      await kernel.clock.sleep(2000);
      expect(received()).toBe('late');
    }));

  test.each([
    ['destroy', 'late'],
    ['resetAndDestroy', ''],
  ] as const)('after %s() in a partition, %p arrives with the next retransmission', (method, expected) =>
    simulate(async (kernel) => {
      const { process, dial, received } = await remote(kernel);
      const socket = await dial();
      void kernel.network.isolate(process.host, 30_000);
      socket.write('late', () => socket[method]());
      await kernel.clock.sleep(50_000);
      expect(received()).toBe('');
      await kernel.clock.sleep(2000);
      expect(received()).toBe(expected);
    }),
  );

  test.each([
    ['kill', true, 'end'],
    ['powerLoss', false, 'ECONNRESET'],
  ] as const)('after a %s, whether a peer that sends nothing learns of it is %p', (how, isNoticed, event) =>
    simulate(async (kernel) => {
      const { process, dial } = await remote(kernel);
      const socket = await dial();
      const events = eventsOf(socket);
      process.end(how);
      await kernel.clock.sleep(60_000);
      expect(socket.destroyed).toBe(isNoticed);
      socket.write('hello');
      expect(await events).toEqual([event]);
    }),
  );
});
