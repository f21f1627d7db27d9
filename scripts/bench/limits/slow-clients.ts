import { connect } from 'node:net';
import { rawRequest } from '../load/requests.js';
import { keyOf } from '../load/workloads.js';
import { PREFIX } from './known-data.js';

const BODY_BYTES = 2_000_000;
const PIPELINED_REQUESTS = 500;

/**
 * Opens connections that never read: they ask for a page, for a watch that begins with all keys or for one value many times, or
 * they send all but the end of a large body, with a length or in chunks.
 *
 * @returns A function that closes them.
 */
export function openSlowClients(url: string, count: number): () => void {
  const { host, hostname, port } = new URL(url);
  const get = (path: string): string => rawRequest(host, { method: 'GET', path, body: null });
  const post = `POST /key HTTP/1.1\r\nHost: ${host}\r\n`;
  const mostOfBody = ' '.repeat(BODY_BYTES - 1);
  const kinds = [
    get(`/key?prefix=${PREFIX}&limit=10000`),
    get(`/watch?prefix=${PREFIX}&initial=true`),
    get(`/key/${keyOf(0)}?level=stale`).repeat(PIPELINED_REQUESTS),
    `${post}Content-Length: ${BODY_BYTES}\r\n\r\n${mostOfBody}`,
    `${post}Transfer-Encoding: chunked\r\n\r\n${BODY_BYTES.toString(16)}\r\n${mostOfBody}`,
  ].map((text) => Buffer.from(text));
  const sockets = Array.from({ length: count }, (_, place) => {
    // The node is expected to cut them off.
    const socket = connect(Number(port), hostname).on('error', () => undefined);
    socket.pause().write(kinds[place % kinds.length] ?? '');
    return socket;
  });
  return () => {
    sockets.forEach((socket) => socket.destroy());
  };
}
