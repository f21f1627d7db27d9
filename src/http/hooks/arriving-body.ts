import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import type { Scheduler } from '../../consensus/ports/scheduler.port.js';
import { Problem } from '../../services/context/problem.js';
import { PROVEN_BYTES, ranks, SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import type { ByteBudget, Transfer, Waiter } from '../../shared/io/byte-budget.js';

/** What a paused connection holds in this process and in the kernel, in bytes. */
const PAUSED_CONNECTION_BYTES = 256 * 1024;
const WAITING_BODIES_MIN = 64;

/**
 * Pieces are concatenated in groups of this many, because each takes hundreds of bytes of memory, however short it is.
 */
const LOOSE_PIECES_MAX = 64;

const tooSlow = new Problem(
  'OVERLOADED',
  'The body arrived too slowly while others waited for http-request-bytes-max; nothing was changed. Retry.',
);
const noCapacity = new Problem(
  'OVERLOADED',
  'The bodies of other requests fill http-request-bytes-max; nothing was changed. Retry, or use another node.',
);
const tooBusy = new Problem(
  'OVERLOADED',
  'Large requests arrive faster than this node parses them; nothing was changed. Retry, or use a longer timeout.',
);

/** What the bodies of a server share. */
export interface BodyLimits {
  readonly budget: ByteBudget;
  /** The bodies that are paused until there is capacity, oldest first. */
  readonly waiting: Set<ArrivingBody>;
  readonly scheduler: Scheduler;
  readonly timeoutMs: number;
  readonly lateProblem: Problem;
}

interface ArrivingBodyOptions {
  /** Its declared length, or the limit of the route if it comes in chunks. */
  readonly bytesMax: number;
  /** How long the request may wait in all queues together; see `Deadline.queueMs`. */
  readonly queueMs: number;
  readonly tooLarge: () => Problem;
  /** At most one of `onComplete` and `onRefused` is called. */
  readonly onComplete: (body: Readable, queuedMs: number) => void;
  readonly onRefused: (problem: Problem) => void;
}

/**
 * Reads a body that may be large. Once more than a small body has arrived, it pauses until the request budget has
 * capacity for all of it. If bodies took capacity piece by piece, they could exhaust the budget with none of them
 * complete.
 */
export class ArrivingBody implements Transfer, Waiter {
  rank: number = ranks.request;
  blockedBytes = 0;
  movedBytes = 0;
  private pieces: Buffer[] = [];
  private loosePieces = 0;
  private readonly timer: NodeJS.Timeout;
  private parseTimer: NodeJS.Timeout | undefined;
  /** When it began to wait for parsing. Null until then, and always for a small body. */
  private queuedSinceMs: number | null = null;

  constructor(
    private readonly request: IncomingMessage,
    private readonly limits: BodyLimits,
    private readonly options: ArrivingBodyOptions,
  ) {
    this.timer = setTimeout(() => {
      this.refuse(limits.waiting.has(this) ? noCapacity : limits.lateProblem);
    }, limits.timeoutMs).unref();
    request.on('data', this.take).on('end', this.complete);
  }

  admit(): void {
    this.limits.waiting.delete(this);
    this.limits.budget.transfers.add(this);
    this.hold(this.options.bytesMax);
    this.request.resume();
  }

  cutOff(): void {
    this.refuse(tooSlow);
  }

  /** Releases its share of the budget. Call it when the response has closed. */
  release(): void {
    this.stopReading();
    this.limits.scheduler.cancel('parse', this.deliver);
    this.pieces = [];
    this.hold(0);
  }

  private readonly take = (piece: Buffer): void => {
    const wasSmall = this.movedBytes <= SMALL_BODY_BYTES;
    this.movedBytes += piece.length;
    if (this.movedBytes > this.options.bytesMax) {
      this.refuse(this.options.tooLarge());
      return;
    }
    this.pieces.push(piece);
    this.loosePieces = (this.loosePieces + 1) % LOOSE_PIECES_MAX;
    if (this.loosePieces === 0) {
      this.pieces.push(Buffer.concat(this.pieces.splice(-LOOSE_PIECES_MAX)));
    }
    // Pausing saves nothing once the whole body has arrived.
    if (wasSmall && this.movedBytes > SMALL_BODY_BYTES && this.movedBytes < this.options.bytesMax) {
      this.requestCapacity();
    }
  };

  private readonly complete = (): void => {
    const { budget, scheduler } = this.limits;
    this.stopReading();
    if (this.movedBytes <= SMALL_BODY_BYTES) {
      this.deliver();
    } else if (this.blockedBytes === 0 && budget.isFull && scheduler.queuedCount('parse') >= WAITING_BODIES_MIN) {
      // It arrived in one piece, so it never requested capacity.
      this.refuse(noCapacity);
    } else {
      this.hold(this.movedBytes);
      this.queuedSinceMs = performance.now();
      // Half of the time is kept for the write, whose outcome would otherwise be unknown.
      this.parseTimer = setTimeout(this.refuse.bind(this, tooBusy), this.options.queueMs / 2).unref();
      scheduler.enqueue('parse', this.deliver);
    }
  };

  private readonly deliver = (): void => {
    clearTimeout(this.parseTimer);
    const body = new Readable();
    [...this.pieces.splice(0), null].forEach((piece) => body.push(piece));
    this.options.onComplete(body, this.queuedSinceMs === null ? 0 : performance.now() - this.queuedSinceMs);
  };

  private requestCapacity(): void {
    const { budget, waiting } = this.limits;
    if (!budget.isFull) {
      this.admit();
      return;
    }
    this.request.pause();
    this.rank = this.request.socket.bytesRead > PROVEN_BYTES ? ranks.proven : ranks.request;
    budget.enqueue(this);
    const [oldest] = waiting.add(this);
    if (waiting.size > Math.max(WAITING_BODIES_MIN, budget.limitBytes / PAUSED_CONNECTION_BYTES)) {
      oldest?.refuse(noCapacity);
    }
  }

  private refuse(problem: Problem): void {
    this.release();
    this.request.resume();
    this.options.onRefused(problem);
  }

  private stopReading(): void {
    const { budget, waiting } = this.limits;
    clearTimeout(this.timer);
    clearTimeout(this.parseTimer);
    this.request.off('data', this.take).off('end', this.complete);
    budget.transfers.delete(this);
    if (waiting.delete(this)) {
      budget.dequeue(this);
    }
  }

  private hold(bytes: number): void {
    this.limits.budget.add(bytes - this.blockedBytes);
    this.blockedBytes = bytes;
  }
}
