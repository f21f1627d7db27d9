import { encodeText } from '../../../../src/shared/lib/bytes.js';
import type { AcquireCommand } from '../../../../src/services/lock/waiting-requests.js';
import type { CommandEnvelope } from '../../../../src/state-machine/index.js';
import { exponential, pick, pickWeighted, uniform } from '../../../support/draw.js';
import type { LeaseClient } from './lease-client.js';
import type { Held } from './lease-server.js';

/** Means, in milliseconds of the log. */
const thinkMs = 300;
const stepMs = 100;
const waitMs = 4000;

/** How long it waits for an answer besides. */
const patienceMs = 5000;

/** The time of its leases, in milliseconds. */
const ttlMs = { from: 1000, until: 6000 };

/** How often a worker asks with a lease that it has already, and waits. */
const ownLeaseRate = 0.4;
const waitRate = 0.7;

/** How often it asks again with the same request when it has heard nothing, and goes on writing when it has lost its lock. */
const repeatRate = 0.5;
const stubbornRate = 0.7;

/** How often a request has an abandoned attempt that arrives late, and that one another. */
const lateRate = 0.5;

/** Mean delay of such an attempt, and mean time until its node sees the closed connection, in milliseconds. */
const lateMs = 1000;
const closeMs = 500;

/** Mean delay of some such attempts in extreme runs, which can exceed the retention. */
const veryLateMs = 60_000;

type Acquire = CommandEnvelope & { readonly command: AcquireCommand };

/** A client that takes locks and writes under their fences. It may stand still at any moment, and forget what it has. */
export class Worker {
  constructor(
    private readonly client: LeaseClient,
    private readonly locks: readonly string[],
  ) {}

  /** Takes a lock, uses it, and begins again. */
  run(): void {
    this.client.later(thinkMs, () => {
      const { random } = this.client;
      const time = Math.round(uniform(random, ttlMs));
      if (!random.chance(ownLeaseRate)) {
        this.acquire(this.request({ lease: this.client.drawNumber(), ttlMs: time }));
        return;
      }
      let isAnswered = false;
      const grant = { kind: 'lease', step: 'grant', id: this.client.drawNumber(), ttlMs: time } as const;
      this.client.ask({ idempotency: null, command: grant }, (result) => {
        isAnswered = true;
        if (result?.kind === 'leased') {
          this.acquire(this.request({ lease: result.lease, ttlMs: 0 }));
        } else {
          this.run();
        }
      });
      this.client.after(waitMs, () => {
        if (!isAnswered) {
          isAnswered = true;
          this.run();
        }
      });
    });
  }

  private request(lease: Pick<AcquireCommand, 'lease' | 'ttlMs'>): Acquire {
    const { client } = this;
    const value = encodeText(JSON.stringify(client.name));
    const waits = client.random.chance(waitRate);
    const name = pick(client.random, this.locks);
    const command = {
      kind: 'lock',
      step: 'acquire',
      name,
      ...lease,
      value,
      waits,
      asker: client.drawNumber(),
    } as const;
    return { idempotency: client.drawIdempotency(), command };
  }

  /** Asks some node, and hangs up when it has waited for long enough. */
  private acquire(request: Acquire): void {
    const { client } = this;
    const { random } = client;
    const server = client.pickServer();
    if (server === null) {
      this.run();
      return;
    }
    let isOver = false;
    const wait = request.command.waits ? exponential(random, waitMs) : 0;
    server.acquire(request, { waitMs: wait, isGone: () => isOver }, (held) => {
      if (isOver) {
        return;
      }
      isOver = true;
      this.note(
        `${client.name} ${held === null ? 'gets nothing at' : `has fence ${held.fence} of`} ${request.command.name}`,
      );
      if (held === null) {
        this.run();
      } else {
        client.world.watch.leases?.acknowledged.acknowledge(request.command.name, held.fence);
        this.use(request.command, held);
      }
    });
    this.maybeDeliverLate(request, wait);
    client.after(uniform(random, { from: 0.5, until: 2 }) * (wait + patienceMs), () => {
      if (isOver) {
        return;
      }
      isOver = true;
      if (random.chance(repeatRate)) {
        client.world.coverage.add('lockAskedAgain');
        this.acquire({ ...request, command: { ...request.command, asker: client.drawNumber() } });
      } else {
        client.ask({
          ...request,
          command: { ...request.command, waits: false, isLast: true, asker: client.drawNumber() },
        });
        this.run();
      }
    });
  }

  /** Delivers another attempt of the same request, whose response nobody reads. */
  private maybeDeliverLate(request: Acquire, wait: number): void {
    const { client } = this;
    const isSameRequest = request.idempotency !== null || request.command.ttlMs === 0;
    const mayBeLate = request.command.waits || client.world.parameters.severity.isExtreme;
    if (!isSameRequest || !mayBeLate || !client.random.chance(lateRate)) {
      return;
    }
    client.later(client.world.parameters.severity.isExtreme && client.random.chance(0.3) ? veryLateMs : lateMs, () => {
      let isClosed = false;
      client.later(closeMs, () => {
        isClosed = true;
      });
      client.world.coverage.add('lateLockAttempt');
      const attempt = { ...request, command: { ...request.command, asker: client.drawNumber() } };
      client.pickServer()?.acquire(attempt, { waitMs: wait, isGone: () => isClosed }, () => undefined);
    });
    this.maybeDeliverLate(request, wait);
  }

  private use({ name, ttlMs: ownMs }: AcquireCommand, held: Held): void {
    const { client } = this;
    const { random } = client;
    const use = { isHeld: true, keepsAlive: random.chance(0.6) };
    const keepAlive = (): void => {
      if (use.isHeld && use.keepsAlive) {
        client.ask({ idempotency: null, command: { kind: 'lease', step: 'keepAlive', ids: [held.lease] } });
        client.after((ownMs === 0 ? ttlMs.from : ownMs) / 3, keepAlive);
      }
    };
    const end = (): void => {
      use.isHeld = false;
      this.run();
    };
    const proceed = (): void => {
      const step = pickWeighted(random, [
        [60, 'write'],
        [6, 'standStill'],
        [6, 'release'],
        [3, 'forget'],
        [1, 'break'],
      ] as const);
      switch (step) {
        case 'write':
          this.write(name, held, () => {
            use.isHeld = use.isHeld && random.chance(stubbornRate);
          });
          break;
        case 'standStill':
          use.keepsAlive = false;
          client.later(ttlMs.until, next);
          return;
        case 'release':
          client.ask({ idempotency: null, command: { kind: 'lock', step: 'release', name, fence: held.fence } });
          break;
        case 'break':
          client.delete(`${name}/${held.lease.toString(16).padStart(14, '0')}`);
          break;
        case 'forget':
          end();
          return;
      }
      next();
    };
    const next = (): void => {
      client.later(stepMs, () => {
        if (use.isHeld) {
          proceed();
        } else {
          end();
        }
      });
    };
    keepAlive();
    next();
  }

  private write(name: string, { fence }: Held, onLost: () => void): void {
    const { coverage } = this.client.world;
    this.client.put(`work-${name}`, { fence: { lock: name, fence } }, (result) => {
      if (result?.kind === 'lockLost') {
        coverage.add('fenceRefused');
        onLost();
      } else if (result?.kind === 'written') {
        coverage.add('fencedWrite');
      }
    });
  }

  private note(detail: string): void {
    const { trace, timeline } = this.client.world;
    trace.note({ atMs: timeline.nowMs, node: '', what: 'lock', detail });
  }
}
