import type { Server } from 'node:http';
import { SMALL_BODY_BYTES } from '../connections/byte-budget.js';
import type { ByteBudget } from '../connections/byte-budget.js';
import { readSendQueues } from '../connections/kernel-sockets.js';
import type { Socket } from '../connections/kernel-sockets.js';
import { ResponseBuffer } from '../connections/response-buffer.js';
import type { ResponseBufferOwner } from '../connections/response-buffer.js';

/** Small responses are not counted one by one, but by a look at all connections this often, in milliseconds. */
const SWEEP_INTERVAL_MS_MAX = 1000;

/** Longest pause between measurements while the budget is full, in milliseconds. */
const PAUSE_MS_MAX = 64;

/** Measures what the clients of a server have not read yet, and cuts off those that have stopped reading. */
export class UnreadResponses implements ResponseBufferOwner {
  private readonly buffers = new Set<ResponseBuffer>();
  /** Connections whose last response is written, but perhaps not delivered. */
  private readonly closing = new Map<ResponseBuffer, Socket>();
  private unmeasuredBytes = 0;
  private measuredMs = 0;
  private isMeasuring = false;
  private pauseMs = 1;
  /** The shortest pause: a measurement takes longer the more sockets the system has. */
  private restMs = 1;
  private timer: NodeJS.Timeout | null = null;

  /** @param stallMs - How long a client may read nothing while nobody needs the room. */
  constructor(
    readonly budget: ByteBudget,
    private readonly stallMs: number,
  ) {}

  /** With TLS, call it before `takeTls`, so that it gets the sockets that requests have. */
  watch(server: Server): void {
    server.on('connection', (socket: Socket) => {
      this.add(socket, server);
    });
    server.on('listening', () => {
      const sweeps = setInterval(this.sweep.bind(this), Math.min(SWEEP_INTERVAL_MS_MAX, this.stallMs / 4)).unref();
      server.once('close', () => {
        clearInterval(sweeps);
      });
    });
    const closeIdle = server.closeIdleConnections.bind(server);
    server.closeIdleConnections = (): void => {
      closeIdle();
      this.closing.forEach((socket) => socket.destroy());
    };
  }

  recordWritten(bytes: number): void {
    this.unmeasuredBytes += bytes;
    if (bytes > 0 && (this.budget.isFull || this.unmeasuredBytes >= this.budget.limitBytes / 2)) {
      this.measureSoon();
    }
  }

  measureSoon(): void {
    this.measureIn(this.restMs);
  }

  private add(socket: Socket, server: Server): void {
    const buffer = new ResponseBuffer(socket, this);
    if (!buffer.kernel.isOpen) {
      return;
    }
    buffer.open();
    this.buffers.add(buffer);
    socket.once('close', () => {
      this.buffers.delete(buffer);
      this.closing.delete(buffer);
      buffer.close();
    });
    // Node calls this after a response with `Connection: close`. The queue of a closed socket can be neither measured nor dropped.
    const destroySoon = socket.destroySoon.bind(socket);
    socket.destroySoon = (): void => {
      buffer.countWritten();
      if (buffer.heldBytes > SMALL_BODY_BYTES && server.listening) {
        this.closing.set(buffer, socket.end());
      } else {
        destroySoon();
      }
    };
  }

  private sweep(): void {
    const isStallCheckDue = performance.now() - this.measuredMs >= this.stallMs / 8;
    for (const buffer of this.buffers) {
      buffer.countWritten();
      if (isStallCheckDue && buffer.heldBytes > SMALL_BODY_BYTES) {
        this.measureSoon();
      }
    }
  }

  /** An earlier measurement that is due stays. */
  private measureIn(pauseMs: number): void {
    if (this.isMeasuring || (this.timer !== null && this.pauseMs <= pauseMs)) {
      return;
    }
    clearTimeout(this.timer ?? undefined);
    this.pauseMs = pauseMs;
    this.timer = setTimeout(() => void this.measure(), pauseMs).unref();
  }

  private async measure(): Promise<void> {
    this.timer = null;
    this.isMeasuring = true;
    const startMs = performance.now();
    this.unmeasuredBytes = 0;
    const holding = [...this.buffers].filter(({ heldBytes }) => heldBytes > 0);
    for (const buffer of holding) {
      buffer.beginMeasurement();
    }
    const queues = await readSendQueues(new Set(holding.map(({ kernel }) => kernel.table)));
    const nowMs = performance.now();
    for (const buffer of holding.filter(({ kernel }) => kernel.isOpen)) {
      buffer.endMeasurement(queues, nowMs);
      if (nowMs - buffer.progressMs > this.stallMs) {
        buffer.cutOff();
        this.budget.onCutOff();
      } else if (buffer.heldBytes <= SMALL_BODY_BYTES) {
        this.closing.get(buffer)?.destroySoon();
      }
    }
    this.measuredMs = nowMs;
    this.restMs = Math.min(PAUSE_MS_MAX, Math.ceil(4 * (nowMs - startMs)) || 1);
    this.isMeasuring = false;
    if (this.budget.isFull) {
      this.measureIn(Math.min(PAUSE_MS_MAX, 2 * this.pauseMs));
    }
  }
}
