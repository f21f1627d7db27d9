import { once } from 'node:events';
import { heartbeatHeader } from '../../../../src/shared/protocol/failover.js';
import { SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import type { ForwardedResponse } from '../../../client/src/forwarding/exchange.js';
import { BodyMemory, Share } from './body-memory.js';
import type { Caller } from './caller.js';
import { omitSentByte } from './half-close.js';
import { Refusal } from './refusal.js';

export interface BodyLimits {
  readonly bodyBytesMax: number;
  /** For the bodies of all requests, and again for those of all responses. */
  readonly heldBytesMax: number;
  /** How long a caller may read nothing of a response. */
  readonly stallMsMax: number;
}

/** A response is written in pieces, which show the caller's progress. */
const pieceBytes = 64 * 1024;

const newline = 0x0a;

const noBody = Buffer.alloc(0);

/** How long the rest of a refused body is still read. A close before its end would reset the connection, and lose the response. */
const lingerMs = 5000;

/** Reads and writes bodies within a limited memory. When that is full, large bodies wait and the slowest callers are disconnected. */
export class Bodies {
  private readonly requests: BodyMemory;
  private readonly responses: BodyMemory;

  constructor(private readonly limits: BodyLimits) {
    this.requests = new BodyMemory(limits.heldBytesMax);
    this.responses = new BodyMemory(limits.heldBytesMax);
  }

  /** The body counts until the caller's scope ends, because retries need it. @throws Refusal; if the caller has disconnected. */
  read(caller: Caller): Promise<Buffer> | Buffer {
    const { request, response, scope } = caller;
    const length = Number(request.headers['content-length'] ?? 0);
    this.requireSize(length);
    if (length <= SMALL_BODY_BYTES && request.headers['transfer-encoding'] === undefined) {
      return length === 0 ? noBody : readSmall(caller, length);
    }
    const chunks = request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
    return new Share(this.requests, scope, () => response.destroy()).collect(chunks, (bytes) => {
      this.requireSize(bytes);
      return length || Math.min(2 * bytes, this.limits.bodyBytesMax);
    });
  }

  /** Reads the response of a node. It counts while it arrives, and again while it is written. @param length - Null if it is unknown. */
  collect({ scope }: Caller, chunks: AsyncIterable<Uint8Array>, length: number | null): Promise<Buffer> {
    const share = new Share(this.responses, scope, null);
    return share.collect(chunks, (bytes) => length ?? 2 * bytes).finally(share.release);
  }

  /** @throws If the caller has disconnected or the body has failed. The response is then incomplete. */
  async write(caller: Caller, { status, headers, body }: ForwardedResponse): Promise<void> {
    const { request, response, scope } = caller;
    const isWhole = body instanceof Uint8Array;
    response.writeHead(status, isWhole && status !== 304 ? { ...headers, 'content-length': body.length } : headers);
    omitSentByte(response);
    const isSmall = isWhole && body.length <= SMALL_BODY_BYTES && request.complete;
    if (request.method !== 'HEAD' && !isSmall) {
      await (isWhole
        ? this.writeChunk(caller, body)
        : this.writeStream(caller, body, Number(headers[heartbeatHeader])));
    }
    if (!request.complete) {
      await this.waitFor(caller, once(request.resume(), 'end', scope), lingerMs);
    }
    // For HEAD, Node leaves the body out.
    response.end(isSmall ? body : undefined);
    await this.waitFor(caller, new Promise<void>((resolve) => scope.onEnd(resolve)));
  }

  private requireSize(bytes: number): void {
    const { bodyBytesMax } = this.limits;
    if (bytes > bodyBytesMax) {
      throw new Refusal(
        'BODY_TOO_LARGE',
        `The proxy accepts a body of up to ${bodyBytesMax} bytes. Split the request, or call a node.`,
      );
    }
  }

  /** The heartbeats are the proxy's own, so they continue during a failover. */
  private async writeStream(caller: Caller, chunks: AsyncIterable<Uint8Array>, heartbeatMs: number): Promise<void> {
    const { response } = caller;
    let isWithinLine = false;
    const beat = (): unknown => isWithinLine || response.writableLength > 0 || response.write('\n');
    const timer = heartbeatMs > 0 ? setInterval(beat, heartbeatMs) : undefined;
    try {
      for await (const chunk of chunks) {
        isWithinLine = true;
        (await this.writeChunk(caller, chunk))?.release();
        isWithinLine = chunk.at(-1) !== newline;
      }
    } finally {
      clearInterval(timer);
    }
  }

  /** @returns The share of a large chunk. */
  private async writeChunk(caller: Caller, bytes: Uint8Array): Promise<Share | null> {
    const { response, scope } = caller;
    const share = bytes.length > SMALL_BODY_BYTES ? new Share(this.responses, scope, () => response.destroy()) : null;
    share?.take(bytes.length);
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      if (!response.write(bytes.subarray(at, at + pieceBytes))) {
        await this.waitFor(caller, once(response, 'drain', scope));
      }
      share?.advance(pieceBytes);
    }
    return share;
  }

  /** Disconnects the caller if the event takes too long. */
  private async waitFor(
    { response }: Caller,
    event: Promise<unknown>,
    limitMs = this.limits.stallMsMax,
  ): Promise<void> {
    const timer = setTimeout(() => response.destroy(), limitMs);
    try {
      await event;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** A small body does not count, and an iterator would take longer than the rest of its request. */
function readSmall({ request, scope }: Caller, length: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  return scope.wait((resolve) => {
    request
      .on('data', (chunk: Buffer) => chunks.push(chunk))
      .on('end', () => {
        resolve(Buffer.concat(chunks, length));
      });
    return () => undefined;
  });
}
