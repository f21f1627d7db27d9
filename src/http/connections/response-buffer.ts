import type { Socket } from 'node:net';
import { PROVEN_BYTES, ranks, SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import type { ByteBudget, Transfer, Waiter } from '../../shared/io/byte-budget.js';
import type { KernelSocket } from './kernel-sockets.js';

/** While the response budget is full, a connection is paused once more than this many bytes may be undelivered. */
const UNMEASURED_BYTES_MAX = 64 * 1024;

/** What the connections of a server share. */
export interface ResponseBufferOwner {
  readonly budget: ByteBudget;
  /** Bytes were written, which count until a measurement shows that they were delivered. */
  recordWritten(bytes: number): void;
  measureSoon(): void;
}

/** The response bytes that one connection holds: reserved, queued in this process, or queued in the kernel. */
export class ResponseBuffer implements Transfer, Waiter {
  /** False once the connection is closed or cut off. */
  isOpen = true;
  /** Bytes that were undelivered at the last measurement. */
  blockedBytes = 0;
  /** Bytes that the client is known to have received. */
  movedBytes = 0;
  /** When a measurement last found that the client had read something, or was not lagging. */
  progressMs = 0;
  /** `blockedBytes` plus the bytes written since the last measurement. */
  heldBytes = 0;
  private isProven = false;
  private reservedBytes = 0;
  private countedUpTo = 0;
  private acceptedBefore = 0;
  private waiting: { readonly bytes: number; readonly proceed: () => void; readonly rank: number } | null = null;

  constructor(
    private readonly socket: Socket,
    readonly kernel: KernelSocket,
    private readonly owner: ResponseBufferOwner,
  ) {
    owner.budget.transfers.add(this);
  }

  get rank(): number {
    return this.isLagging ? ranks.lagging : this.isProven ? ranks.proven : (this.waiting?.rank ?? ranks.stream);
  }

  get isLagging(): boolean {
    return this.blockedBytes > SMALL_BODY_BYTES;
  }

  /** Whether a large body may be written now. */
  get hasCapacity(): boolean {
    return this.reservedBytes > 0 || !this.owner.budget.isFull;
  }

  /** Whether even small writes have to wait, because they add up on this connection. */
  get mustPause(): boolean {
    return this.owner.budget.isFull && (this.isLagging || this.heldBytes > UNMEASURED_BYTES_MAX);
  }

  close(): void {
    this.isOpen = false;
    this.owner.budget.transfers.delete(this);
    this.stopWaiting();
    this.hold(0, 0);
  }

  /** Reserves bytes until {@link settle} is called. @returns False if there is no capacity. */
  tryReserve(bytes: number): boolean {
    const { hasCapacity } = this;
    if (hasCapacity) {
      this.hold(this.heldBytes, bytes);
    }
    return hasCapacity;
  }

  /**
   * Reserves bytes once there is capacity, and then calls `proceed`, unless the connection closes first. Replaces an
   * earlier wait.
   */
  wait(bytes: number, proceed: () => void, rank: number = ranks.stream): void {
    if (this.waiting === null) {
      this.owner.budget.enqueue(this);
    }
    this.waiting = { bytes, proceed, rank };
    this.owner.measureSoon();
  }

  /** As {@link wait}. @returns Whether the bytes were reserved in time. */
  waitAtMost(bytes: number, timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.stopWaiting();
        resolve(false);
      }, timeoutMs).unref();
      const proceed = (): void => {
        clearTimeout(timer);
        resolve(true);
      };
      this.wait(bytes, proceed, ranks.request);
    });
  }

  stopWaiting(): void {
    if (this.waiting !== null) {
      this.waiting = null;
      this.owner.budget.dequeue(this);
    }
  }

  admit(): void {
    const { waiting } = this;
    this.waiting = null;
    if (waiting !== null && !this.socket.destroyed) {
      this.hold(this.heldBytes, waiting.bytes);
      waiting.proceed();
    }
  }

  /** Replaces the reservation by what was written. */
  settle(): void {
    this.countWritten(0);
  }

  countWritten(reservedBytes = this.reservedBytes): void {
    const written = Math.max(0, this.socket.bytesWritten - this.countedUpTo);
    this.countedUpTo += written;
    this.hold(this.heldBytes + written, reservedBytes);
    this.owner.recordWritten(written);
  }

  /** Call it before the queues of the kernel are read. */
  beginMeasurement(): void {
    this.acceptedBefore = this.kernel.acceptedBytes;
  }

  endMeasurement(queues: ReadonlyMap<number, number>, nowMs: number): void {
    const { socket, kernel } = this;
    const queued = kernel.queuedBytes(queues);
    const delivered = this.acceptedBefore - queued;
    if (delivered > this.movedBytes || !this.isLagging) {
      this.progressMs = nowMs;
    }
    this.movedBytes = Math.max(this.movedBytes, delivered);
    // A write stays in memory until the kernel has all of it, and with TLS so does its encrypted copy.
    this.blockedBytes = queued + socket.writableLength * ('encrypted' in socket ? 2 : 1);
    this.isProven ||= this.blockedBytes === 0 && delivered > PROVEN_BYTES;
    this.countedUpTo = socket.bytesWritten;
    this.hold(this.blockedBytes + kernel.acceptedBytes - this.acceptedBefore, this.reservedBytes);
  }

  cutOff(): void {
    this.kernel.reset(this.socket);
    this.close();
  }

  private hold(heldBytes: number, reservedBytes: number): void {
    const before = this.heldBytes + this.reservedBytes;
    this.heldBytes = this.socket.destroyed ? 0 : heldBytes;
    this.reservedBytes = this.socket.destroyed ? 0 : reservedBytes;
    this.owner.budget.add(this.heldBytes + this.reservedBytes - before);
  }
}
