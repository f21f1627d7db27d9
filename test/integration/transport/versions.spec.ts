import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { frameHeader, frameHeaderBytes } from '../../../src/transport/wire/frame-assembler.js';
import { ownVersions } from '../../../src/transport/wire/hello.js';
import { encodeMessage, messageFormatVersion } from '../../../src/transport/wire/message-codec.js';
import { until } from '../../support/eventually.js';
import { LogLines, TestPeer } from './peers.js';
import { levelMin } from '../../../src/shared/rules/minimum-level.js';
import { levelMax } from '../../../src/state-machine/index.js';

/** What a program that is newer would send in place of a payload; called for each frame of one side. */
type Rewrite = (payload: Uint8Array, number: number) => Uint8Array;

const unchanged: Rewrite = (payload) => payload;
const versionsAt = 5;
const newerVersion = ownVersions.max + 1;

/** A greeting of a program that speaks newer versions alone. */
const newerHello: Rewrite = (payload, number) =>
  number === 0 ? payload.slice().fill(newerVersion, versionsAt, versionsAt + 2) : payload;

/** A greeting of a program that speaks newer versions too. */
const alsoNewerHello: Rewrite = (payload, number) =>
  number === 0 ? payload.with(versionsAt + 1, newerVersion) : payload;

/** The greeting of a release on data of level 0, where it offers all versions up to its own. */
function helloUpTo(max: number): Rewrite {
  return (payload, number) => (number === 0 ? payload.with(versionsAt, 1).with(versionsAt + 1, max) : payload);
}

/** Messages of a form to come, behind a greeting of today. */
const newerMessages: Rewrite = (payload, number) =>
  number === 0 || payload.length === 0 ? payload : payload.with(0, messageFormatVersion + 1);

let logger: LogLines;
let peers: TestPeer[];
let proxies: Server[];
let sockets: Socket[];

beforeEach(() => {
  logger = new LogLines();
  peers = [];
  proxies = [];
  sockets = [];
});

afterEach(async () => {
  await Promise.all(peers.map((peer) => peer.stop()));
  sockets.forEach((socket) => socket.destroy());
  await Promise.all(proxies.map((proxy) => new Promise((resolve) => proxy.close(resolve))));
});

/** A port before `to` that makes another version of whoever dials it. */
async function proxyBefore(to: TestPeer, rewrite: Rewrite): Promise<number> {
  const proxy = createServer((dialler) => {
    const acceptor = connect({ port: to.port, host: '127.0.0.1' });
    sockets.push(dialler, acceptor);
    pump(dialler, acceptor, rewrite);
    pump(acceptor, dialler, unchanged);
  });
  proxies.push(proxy);
  await new Promise<void>((resolve) => {
    proxy.listen(0, '127.0.0.1', resolve);
  });
  return (proxy.address() as AddressInfo).port;
}

/** Carries whole frames from one socket to the other, rewritten. */
function pump(from: Socket, to: Socket, rewrite: Rewrite): void {
  let waiting: Buffer = Buffer.alloc(0);
  let number = 0;
  from.on('data', (chunk: Buffer) => {
    waiting = Buffer.concat([waiting, chunk]);
    while (waiting.length >= frameHeaderBytes) {
      const end = frameHeaderBytes + waiting.readUInt32BE(0);
      if (waiting.length < end) {
        return;
      }
      const payload = rewrite(waiting.subarray(frameHeaderBytes, end), number);
      to.write(Buffer.concat([frameHeader(payload), payload]));
      waiting = waiting.subarray(end);
      number += 1;
    }
  });
  from.on('end', () => to.end());
  from.on('error', () => to.destroy());
  from.on('close', () => to.destroy());
}

/** `a` dials `b`, which knows nobody, as a program of another version. */
async function dialAs(rewrite: Rewrite, prepare = (b: TestPeer): unknown => b): Promise<[TestPeer, TestPeer]> {
  const [a, b] = [await TestPeer.start('a', { logger }), await TestPeer.start('b', { logger })];
  peers.push(a, b);
  a.identify();
  b.identify();
  prepare(b);
  b.knows(b.member);
  const port = await proxyBefore(b, rewrite);
  a.knows(a.member, { ...b.member, raftAddr: `127.0.0.1:${port}` });
  return [a, b];
}

describe('programs of different versions', () => {
  it('that share none part with a reason, which both sides log, and nothing is delivered', async () => {
    const [a, b] = await dialAs(newerHello);
    a.heartbeat('b');
    await a.sees('b', 'down');
    await until(() => logger.with('peer b at').length > 0, 'a logs it');

    expect(a.stats.peers.get('b')?.reason).toBe('it speaks no protocol version in common with this program');
    expect(logger.with('peer b at')).toEqual([expect.stringContaining('no protocol version in common')]);
    expect(logger.with('refused: protocolVersion')).toHaveLength(1);
    expect([...b.stats.refused.keys()]).toEqual(['protocolVersion']);
    expect(b.greetings).toEqual([]);
    expect(b.received).toEqual([]);
  });

  it('that share one talk to each other', async () => {
    const [a, b] = await dialAs(alsoNewerHello);
    a.heartbeat('b', 4);

    expect(await b.receives(1)).toMatchObject([{ from: 'a', round: 4 }]);
    expect([...b.stats.refused]).toEqual([]);
  });

  it('that share one know which level the other reads, until one requires a later one', async () => {
    const [a, b] = await dialAs(helloUpTo(ownVersions.min));
    await a.sees('b', 'up');
    expect(b.transport.readableLevel('a', 'a-disk')).toBe(levelMin);
    expect(a.transport.readableLevel('b', 'b-disk')).toBe(levelMax);
    expect(a.transport.readableLevel('b', 'another-disk')).toBeNull();

    b.transport.requireLevel(levelMax);
    sockets.forEach((socket) => socket.destroy());
    await until(() => b.stats.refused.has('protocolVersion'), 'b refuses the older program');
    await until(() => a.transport.readableLevel('b', 'b-disk') === 0, 'a knows that they share no version');
  });

  it('of another cluster are reported, although they could not read the level of this one', async () => {
    const [, b] = await dialAs(helloUpTo(ownVersions.min), (peer) => {
      peer.transport.requireLevel(levelMax);
      peer.identify('second');
    });
    await until(() => b.stats.refused.size > 0, 'b refuses the call');
    expect(b.greetings).toContainEqual(expect.objectContaining({ fromNodeId: 'a', expectedInstanceId: 'b-disk' }));
  });

  it.each([0, 7, levelMin])('from before the last release are refused on data of level %d', async (level) => {
    const [a, b] = await dialAs(helloUpTo(ownVersions.min - 1));
    b.transport.requireLevel(level);
    await a.sees('b', 'down');
    expect([[...b.stats.refused.keys()], b.greetings]).toEqual([['protocolVersion'], []]);
  });

  it('that share none are known to each other also when one of them has ended', async () => {
    const [a, b] = await dialAs(newerHello);
    await until(() => a.transport.readableLevel('b', 'b-disk') === 0, 'a knows that they share no version');
    const refusal = a.stats.peers.get('b')?.reason;

    await b.stop();
    await until(() => a.stats.peers.get('b')?.reason !== refusal, 'a finds nobody there');
    expect(a.transport.readableLevel('b', 'b-disk')).toBe(0);
  });

  it('that talk in a form to come are cut off, which both sides log, and nothing is delivered', async () => {
    const [a, b] = await dialAs(newerMessages);
    a.heartbeat('b');
    await until(() => (b.stats.faults.get('unknownMessage') ?? 0) > 0, 'b closes the connection');
    await until(() => logger.with('peer b at').some((line) => line.includes('is down')), 'a logs it');

    expect(logger.with('(node "a") was closed: unknownMessage')).toHaveLength(1);
    expect(b.received).toEqual([]);
  });

  it('say their version at a place that stays: in a message the first byte', () => {
    const envelope = { from: 'a', fromInstance: 'i', to: 'b', term: 1 };
    expect(encodeMessage({ type: 'timeoutNow', ...envelope })[0]).toBe(messageFormatVersion);
  });
});
