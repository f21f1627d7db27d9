import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { heartbeatHeader } from '../../../../src/shared/protocol/failover.js';
import { ByteBudget, ranks, SMALL_BODY_BYTES } from '../../../../src/shared/io/byte-budget.js';
import type { Transfer } from '../../../../src/shared/io/byte-budget.js';
import type { ForwardedResponse } from '../../../client/src/forwarding/exchange.js';
import { Refusal } from './refusal.js';

export interface BodyLimits {
  readonly bodyBytesMax: number;
  /** For the bodies of all requests, and again for those of all responses. */
  readonly heldBytesMax: number;
  /** How long a caller may read nothing of a response. */
  readonly stallMsMax: number;
}

/** A request with its response. */
export interface Caller {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** Aborts when the response is complete or the connection is closed. */
  readonly signal: AbortSignal;
}

/** A response is written in pieces, which show the caller's progress. */
const pieceBytes = 64 * 1024;

/** How long the rest of a refused body is still read. A close before its end would reset the connection, and lose the response. */
const lingerMs = 5000;

/** Reads and writes bodies within a limited memory. When that is full, large requests wait and the slowest callers are disconnected. */
export class Bodies {
  private readonly requests: ByteBudget;
  private readonly responses: ByteBudget;

  constructor(private readonly limits: BodyLimits) {
    this.requests = new ByteBudget(limits.heldBytesMax);
    this.responses = new ByteBudget(limits.heldBytesMax);
  }

  /** The body counts until the caller's signal aborts, because retries need it. @throws Refusal; if the caller has disconnected. */
  async read(caller: Caller): Promise<Buffer> {
    const { request } = caller;
    const { bodyBytesMax } = this.limits;
    const expectedBytes = Number(request.headers['content-length'] ?? bodyBytesMax);
    this.requireSize(expectedBytes);
    const chunks: Buffer[] = [];
    let share: Share | undefined;
    let size = 0;
    for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      size += chunk.length;
      this.requireSize(size);
      chunks.push(chunk);
      if (size > SMALL_BODY_BYTES) {
        share ??= await new Share(this.requests, caller).acquire(expectedBytes);
        share.advance(chunk.length);
      }
    }
    share?.keep(size);
    return Buffer.concat(chunks);
  }

  /** @throws If the caller has disconnected or the body has failed. The response is then incomplete. */
  async write(caller: Caller, { status, headers, body }: ForwardedResponse): Promise<void> {
    const { request, response, signal } = caller;
    const isWhole = body instanceof Uint8Array;
    response.writeHead(status, isWhole && status !== 304 ? { ...headers, 'content-length': body.length } : headers);
    if (request.method !== 'HEAD') {
      await (isWhole
        ? this.writeChunk(caller, body)
        : this.writeStream(caller, body, Number(headers[heartbeatHeader])));
    }
    if (!request.complete) {
      await this.waitFor(caller, once(request.resume(), 'end', { signal }), lingerMs);
    }
    await this.waitFor(caller, once(response.end(), 'finish', { signal }));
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
    let isWriting = false;
    const beat = (): unknown => isWriting || response.writableLength > 0 || response.write('\n');
    const timer = heartbeatMs > 0 ? setInterval(beat, heartbeatMs) : undefined;
    try {
      for await (const chunk of chunks) {
        isWriting = true;
        await this.writeChunk(caller, chunk);
        isWriting = false;
      }
    } finally {
      clearInterval(timer);
    }
  }

  private async writeChunk(caller: Caller, bytes: Uint8Array): Promise<void> {
    const { response, signal } = caller;
    const share = bytes.length > SMALL_BODY_BYTES ? new Share(this.responses, caller).take(bytes.length) : null;
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      if (!response.write(bytes.subarray(at, at + pieceBytes))) {
        await this.waitFor(caller, once(response, 'drain', { signal }));
      }
      share?.advance(pieceBytes);
    }
    share?.release();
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

/** The part of a budget that one body uses, at most until the caller's signal aborts. */
class Share implements Transfer {
  blockedBytes = 0;
  movedBytes = 0;
  readonly rank = ranks.request;
  /** Called by the budget when it is the turn of {@link acquire}. */
  admit: () => void = () => undefined;

  constructor(
    private readonly budget: ByteBudget,
    private readonly caller: Caller,
  ) {
    caller.signal.throwIfAborted();
    caller.signal.addEventListener('abort', this.release);
  }

  /** Takes the bytes even if the budget is full. */
  take(bytes: number): this {
    this.resize(bytes);
    this.budget.transfers.add(this);
    return this;
  }

  /** Waits until the budget has room. @throws If the caller has disconnected. */
  acquire(bytes: number): Promise<this> {
    return new Promise((resolve, reject) => {
      this.admit = (): void => {
        resolve(this.take(bytes));
      };
      this.caller.signal.addEventListener('abort', reject);
      this.budget.enqueue(this);
    });
  }

  advance(bytes: number): void {
    this.movedBytes += bytes;
  }

  /** The transfer is complete, so the caller is no longer to blame for the bytes. */
  keep(bytes: number): void {
    this.resize(this.budget.transfers.delete(this) ? bytes : 0);
  }

  cutOff(): void {
    this.release();
    this.caller.response.destroy();
  }

  readonly release = (): void => {
    this.caller.signal.removeEventListener('abort', this.release);
    this.budget.dequeue(this);
    this.budget.transfers.delete(this);
    this.resize(0);
  };

  private resize(bytes: number): void {
    this.budget.add(bytes - this.blockedBytes);
    this.blockedBytes = bytes;
  }
}
