import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { wholeFrame } from '../../../src/transport/wire/frame-assembler.js';
import { encodeHello, ownVersions } from '../../../src/transport/wire/hello.js';
import { encodeMessage } from '../../../src/transport/wire/message-codec.js';
import { until } from '../eventually.js';
import type { ProbedNode } from './probed-node.js';

/** Bytes to send, a pattern to wait for in all that was received, or a condition to wait for. */
type Turn = string | Uint8Array | RegExp | (() => Promise<boolean>);

export type Conversation = (node: ProbedNode) => Promise<readonly Turn[]> | readonly Turn[];

/** Takes several chunks, and counts towards the limits on bytes in flight. */
const largeValue = JSON.stringify(`${'x'.repeat(100_000)}END`);

const probe = head('GET /livez');
const closing = 'connection: close';

export const httpConversations = {
  'requests on a kept connection': () => [withBody('PUT /key/a', '"one"'), / 200 /, head('GET /key/a'), /"one"/],
  'a large body and response': () => [withBody('PUT /key/b', largeValue), / 200 /, head('GET /key/b', closing), /END/],
  'a chunked body after 100 Continue': () => [
    head('PUT /key/c', 'expect: 100-continue', 'transfer-encoding: chunked'),
    / 100 /,
    '1\r\n1\r\n1\r\n2\r\n0\r\n\r\n',
    / 200 /,
  ],
  'a refused body': () => [head('PUT /key/d', 'content-length: 99999999'), largeValue, / 413 /],
  'a malformed request': () => ['NOT HTTP\r\n\r\n', / 400 /],
  'a CONNECT request': () => [head('CONNECT 127.0.0.1:1'), /^CLOSED$/],
  'an Upgrade request': () => [head('GET /livez', 'connection: upgrade', 'upgrade: websocket'), / 200 /],
  'pipelined requests': () => [withBody('PUT /key/e', '"last"') + probe + head('GET /key/e'), /"last"/],
  'a watch': async (node) => {
    await node.request('PUT', '/key/f', largeValue);
    return [head('GET /watch?prefix=f&initial=true'), /END/];
  },
  'a long poll': async (node) => {
    const { revision } = await clusterOf(node);
    return [head(`GET /watch?prefix=g&wait=5m&since=${revision}`), async () => (await node.metric('watches')) > 0];
  },
  'a lock wait': async (node) => [await lockWait(node), async () => (await node.metric('lock_waits')) > 0],
  'a backup': async (node) => {
    await node.request('PUT', '/key/f', largeValue);
    return [head('GET /backup', closing), /\r\n0\r\n\r\n/];
  },
  'a restore': async (node) => {
    const { body } = await node.request('GET', '/backup');
    return [head('POST /restore', closing, `content-length: ${body.length}`), body, / 200 /];
  },
} satisfies Record<string, Conversation>;

/** A node pauses these connections, so it takes a second to notice a cut. */
export const blockedPipelines = {
  'a request behind a watch': () => [head('GET /watch?prefix=g') + probe, / 200 /],
  'a request behind a lock wait': async (node) => [probe + (await lockWait(node)) + probe, / 200 /],
} satisfies Record<string, Conversation>;

export const peerConversations = {
  'a hello and frames': async (node) => {
    const { clusterId } = await clusterOf(node);
    const envelope = { from: 'stranger', fromInstance: 'instance', to: node.process.id, term: 1 };
    const vote = { preVote: true, lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false };
    const frame = wholeFrame(encodeMessage({ type: 'requestVote', ...envelope, ...vote }));
    return [hello(node, clusterId), /stranger/, frame, /stranger.*stranger/s];
  },
  'a hello from another cluster': (node) => [hello(node, 'other'), /rdbp.*CLOSED/s],
  'bytes that are no hello': () => [probe, /^CLOSED$/],
} satisfies Record<string, Conversation>;

/** A write that gets this status; null: the connection is closed without a response. */
export function refusedRequest(status: number | null): Conversation {
  return () => [withBody('PUT /key/a', '1'), status === null ? /^CLOSED$/ : new RegExp(`^HTTP/1.1 ${status} `)];
}

/**
 * Takes the turns on a new connection, and leaves it open. Its end is received as the text `CLOSED`.
 *
 * @returns Null if all turns were taken; otherwise what was received before the connection ended.
 */
export async function converse(
  port: number,
  tls: ConnectionOptions | null,
  turns: readonly Turn[],
): Promise<string | null> {
  const address = { host: '127.0.0.1', port };
  const socket = (tls === null ? connect(address) : connectTls({ ...address, ...tls })).setNoDelay();
  let received = '';
  let onReceived = (): void => undefined;
  const receive = (text: string): void => {
    received += text;
    onReceived();
  };
  const isClosed = (): boolean => received.endsWith('CLOSED');
  socket.setEncoding('latin1').on('data', receive).on('close', receive.bind(null, 'CLOSED'));
  socket.on('error', () => socket.destroy());
  for (const turn of turns) {
    if (typeof turn === 'function') {
      await until(async () => isClosed() || (await turn()) || isClosed(), String(turn));
    } else if (turn instanceof RegExp) {
      while (!turn.test(received)) {
        if (isClosed()) {
          return received;
        }
        await new Promise<void>((resolve) => (onReceived = resolve));
      }
    } else {
      socket.write(turn);
    }
  }
  return null;
}

function head(request: string, ...headers: readonly string[]): string {
  return [`${request} HTTP/1.1`, 'host: 127.0.0.1', ...headers, '\r\n'].join('\r\n');
}

function withBody(request: string, body: string): string {
  return head(request, `content-length: ${body.length}`) + body;
}

async function clusterOf(node: ProbedNode): Promise<{ clusterId: string; revision: number }> {
  const { body } = await node.request('GET', '/cluster');
  return JSON.parse(body.toString()) as { clusterId: string; revision: number };
}

async function lockWait(node: ProbedNode): Promise<string> {
  await node.request('POST', '/lock/held', '{"ttl":"1h"}');
  return withBody('POST /lock/held?wait=5m', '{"ttl":"1h"}');
}

function hello(node: ProbedNode, clusterId: string): Uint8Array {
  const to = { toNodeId: node.process.id, toInstanceId: null };
  return wholeFrame(
    encodeHello({
      versions: ownVersions,
      clusterId,
      nodeId: 'stranger',
      instanceId: 'instance',
      ...to,
      channel: 'raft',
    }),
  );
}
