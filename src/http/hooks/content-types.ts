/*
 * Routes get a body as bytes, whatever its content type says. Fastify picks a parser by that header, and refuses a
 * malformed or empty one. So the header is hidden from Fastify, and replaced by an internal type where a body needs
 * another parser.
 */
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';

const STREAM_TYPE = 'application/x-stream';
const ARRIVED_TYPE = 'application/x-arrived';

export function replaceBodyParsers(instance: FastifyInstance): void {
  instance.removeAllContentTypeParsers();
  instance.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => {
    done(null, body);
  });
  instance.addContentTypeParser(STREAM_TYPE, (_request, body, done) => {
    done(null, body);
  });
  instance.addContentTypeParser(ARRIVED_TYPE, (_request, payload, done) => {
    done(null, payload.read(payload.readableLength));
  });
}

/** Makes Fastify collect the body into one buffer. `ApiRequest.mediaType` still has the client's type. */
export function hideContentType({ headers }: IncomingMessage): void {
  if (headers['content-type'] !== undefined) {
    headers['content-type'] = undefined;
  }
}

/** Makes Fastify pass the body to the handler as a stream. */
export function takeAsStream({ headers }: IncomingMessage): void {
  headers['content-type'] = STREAM_TYPE;
}

/** Makes Fastify take a body that is buffered completely, without listeners or a copy. */
export function takeAsArrived({ headers }: IncomingMessage): void {
  headers['content-type'] = ARRIVED_TYPE;
}
