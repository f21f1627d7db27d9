/** A copy of a shorter body costs less than the TLS handshake for it. */
const smallBodyBytesMax = 4096;

/** 400 kbit/s, which is assumed until the link has shown more. */
const slowBytesPerMs = 50;

/** A shorter transfer counts as this long, because a shaped link lets a burst pass at any speed. */
const sampleMsMin = 250;

/** This leaves a second for the copy, within the six seconds that the guarantees allow a call. */
const transferMsMax = 5000;

export interface Transfer {
  readonly bytes: number;
  readonly sentMs: number;
  readonly deliveredBytesBefore: number;
}

/**
 * Estimates whether a silent request is still being uploaded. Its copy would then halve the speed of both, and both could time out.
 * The progress itself is hidden by `fetch`, and by the buffers of the kernel and of proxies.
 */
export class Uplink {
  private pendingBytes = 0;
  private deliveredBytes = 0;
  /** Half of the speed during the latest transfer. */
  private bytesPerMs = slowBytesPerMs;

  /** @returns Null for a small body. */
  begin({ bytes, sentMs }: Pick<Transfer, 'bytes' | 'sentMs'>): Transfer | null {
    if (bytes <= smallBodyBytesMax) {
      return null;
    }
    this.pendingBytes += bytes;
    return { bytes, sentMs, deliveredBytesBefore: this.deliveredBytes };
  }

  end({ bytes, sentMs, deliveredBytesBefore }: Transfer, isDelivered: boolean, nowMs: number): void {
    this.pendingBytes -= bytes;
    this.deliveredBytes += isDelivered ? bytes : 0;
    const bytesPerMs = (this.deliveredBytes - deliveredBytesBefore) / Math.max(sampleMsMin, nowMs - sentMs);
    this.bytesPerMs = Math.max(slowBytesPerMs, bytesPerMs / 2);
  }

  /** How much longer a transfer may need, on a link that it shares with the others. */
  leftMs(transfer: Transfer | null, nowMs: number): number {
    if (transfer === null) {
      return 0;
    }
    return Math.max(0, transfer.sentMs + Math.min(transferMsMax, this.pendingBytes / this.bytesPerMs) - nowMs);
  }
}
