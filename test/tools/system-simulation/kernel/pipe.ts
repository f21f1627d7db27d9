import type { Direction, Network } from './network.js';

export type Segment = Buffer | 'syn' | 'synAck' | 'fin' | 'reset';

/** Linux doubles the pause before each retransmission, and gives up on a connection after about 15 minutes. */
const retransmission = { firstMs: 200, maxMs: 120_000, countMax: 15 };

/** So many writes arrive in two parts. */
const splitChance = 0.1;

interface Ends {
  readonly direction: Direction;
  readonly latencyMsMax: number;
  readonly arrive: (segment: Segment) => void;
  /** Called when the sender gives up. */
  readonly timeOut: () => void;
}

/** One direction of a TCP connection. Segments keep their order, and outlive the socket that sent them. */
export class Pipe {
  /** Discards everything and tells neither end, as a proxy does that has lost its other connection. */
  isSilent = false;
  /** Called before the bytes of each write leave, so it can still delay or silence them. */
  onWrite: ((bytes: Buffer) => void) | null = null;
  /** Behind a proxy, the other end may learn of a close much later. */
  closeLagMs = 0;
  /** What a partition has kept from leaving. */
  private unsent: Segment[] = [];
  private cancelRetransmission: (() => void) | null = null;
  /** When the latest segment arrives. */
  private arrivalMs = 0;

  constructor(
    private readonly network: Network,
    private readonly ends: Ends,
  ) {}

  send(segment: Segment): void {
    if (typeof segment !== 'string') {
      this.onWrite?.(segment);
    }
    // A reset is not retransmitted.
    if (this.isSilent || segment.length === 0 || (segment === 'reset' && !this.network.isOpen(this.ends.direction))) {
      return;
    }
    this.unsent.push(...(typeof segment === 'string' ? [segment] : this.split(segment)));
    if (this.cancelRetransmission === null) {
      this.transmit(0);
    }
  }

  /** What is sent from now on arrives after `ms` at the earliest. Unlike unsent bytes, a reset cannot recall it. */
  delay(ms: number): void {
    this.arrivalMs = Math.max(this.arrivalMs, this.network.clock.nowMs + ms);
  }

  discardUnsent(): void {
    this.unsent = [];
    this.cancelRetransmission?.();
    this.cancelRetransmission = null;
  }

  private split(bytes: Buffer): Buffer[] {
    const { dice } = this.network;
    const at = dice.chance(splitChance) ? dice.range(0, bytes.length - 1) : 0;
    return at === 0 ? [bytes] : [bytes.subarray(0, at), bytes.subarray(at)];
  }

  private transmit(failures: number): void {
    const { network, ends } = this;
    this.cancelRetransmission = null;
    if (network.isOpen(ends.direction)) {
      for (const segment of this.unsent.splice(0)) {
        this.deliver(segment);
      }
    } else if (failures > retransmission.countMax) {
      ends.timeOut();
    } else {
      const pauseMs = Math.min(retransmission.maxMs, retransmission.firstMs * 2 ** failures);
      this.cancelRetransmission = network.clock.after(pauseMs, this.transmit.bind(this, failures + 1));
    }
  }

  private deliver(segment: Segment): void {
    const { clock, dice, addedLatencyMs } = this.network;
    this.delay(addedLatencyMs + dice.range(1, this.ends.latencyMsMax));
    if (segment === 'fin' || segment === 'reset') {
      this.arrivalMs += this.closeLagMs;
    }
    clock.after(this.arrivalMs - clock.nowMs, () => {
      this.ends.arrive(segment);
    });
  }
}
