import type { HeldLock } from '../../../../packages/client/src/index.js';
import type { Change, Lock } from '../../../../src/shared/protocol/answers.js';
import type { Program } from '../program/program.js';
import type { World } from '../world.js';
import { responseMsMax } from '../traffic/exchange.js';
import type { Served } from '../traffic/traffic.js';
import { alarmDelayMsMax, driftMax } from '../kernel/simulated-process.js';
import { requireRenewals } from './renewal-check.js';

/** A renewal is a keepalive, which the server batches, and a read of the holder. */
const renewalMsMax = 2 * responseMsMax + alarmDelayMsMax;

/** A lock as the store granted it. */
interface Grant {
  readonly name: string;
  readonly key: string;
  /** See `Epoch.origin`. */
  readonly origin: number;
  readonly fence: number;
  isHeld: boolean;
  /** When an administrator took it away. */
  removedMs: number | null;
  /** Whether a quorum recovery may have lost it or its renewals. */
  isDoubtful: boolean;
}

interface Holder {
  readonly program: Program;
  readonly held: HeldLock;
  /** Whether the signal has fired its event. Unlike a read of the signal, this does not make the client check its clock. */
  isNotified: boolean;
  readonly grant: Grant;
  readonly ttlMs: number;
  readonly sinceMs: number;
}

/** Reads the signals of all holders, also after their work has returned, and compares them with the store's grants. */
export class LockCheck {
  /** The keys of the locks that the administrator has tried to take away. */
  readonly targetedKeys = new Set<string>();
  private readonly grants: Grant[] = [];
  private readonly latest = new Map<string, Grant>();
  /** The grants that were sent to each process. Fences alone can repeat after a rebuild. */
  private readonly sent = new Map<string, { readonly origin: number | undefined; readonly ttlMs: number }>();
  private readonly holders = new Set<Holder>();
  private readonly grantOf = new WeakMap<HeldLock, Grant>();

  constructor(private readonly world: World) {}

  onChange(change: Change): void {
    const { clock, epoch } = this.world;
    const name = /^(locks\/\w+(?:\/tickets\/[\w.]+)?)\/[0-9a-f]+$/.exec(change.key)?.[1];
    if (name === undefined) {
      return;
    }
    if (change.type === 'put') {
      const { key, modRevision: fence } = change;
      const grant = { name, key, origin: epoch.origin, fence, isHeld: true, removedMs: null, isDoubtful: false };
      this.grants.push(grant);
      this.latest.set(name, grant);
      // A read runs code of the client, which must not be part of this event of a node.
      clock.after(0, this.readSignals.bind(this));
    } else {
      const grant = this.grants.findLast(({ key }) => key === change.key);
      if (grant !== undefined) {
        grant.isHeld = false;
        grant.removedMs ??= this.targetedKeys.has(grant.key) && change.reason !== 'expired' ? clock.nowMs : null;
      }
    }
  }

  onServed({ sender, request, epoch, status, body, isDuplicate }: Served): void {
    if (request.method === 'POST' && request.path.startsWith('/lock/') && status === 200 && !isDuplicate) {
      const { name, fence, ttlMs } = JSON.parse(body) as Lock;
      this.sent.set(`${sender} ${name} ${fence}`, { origin: epoch?.origin, ttlMs });
    }
  }

  /** The grants that the store holds now. */
  current(): Grant[] {
    return [...this.latest.values()].filter(({ isHeld }) => isHeld);
  }

  /** A restore or a rebuild has ended all locks. */
  removeAll(): void {
    for (const grant of this.current()) {
      grant.removedMs ??= this.world.clock.nowMs;
      grant.isHeld = false;
    }
  }

  /** The store has the locks that its survivor knew of. */
  onRecovery(): void {
    const items = this.world.epoch.itemsAt('locks/');
    for (const grant of this.grants) {
      grant.isDoubtful = true;
      grant.isHeld = items.get(grant.key)?.modRevision === grant.fence;
      if (grant.isHeld) {
        this.latest.set(grant.name, grant);
      }
    }
  }

  /** Work begins under a lock. */
  enter(program: Program, held: HeldLock): void {
    const { report, clock } = this.world;
    const { name, fence, signal } = held;
    const sent = this.sent.get(`${program.name} ${name} ${fence}`);
    const grant = this.grants.findLast(
      (each) => each.name === name && each.fence === fence && each.origin === sent?.origin,
    );
    report.trace(`${program.name} holds ${name} with fence ${fence}`);
    if (sent === undefined || grant === undefined) {
      report.violate('exclusion', `${program.name} works under ${name} with fence ${fence}, which it was not granted`);
      return;
    }
    const holder = { program, held, isNotified: signal.aborted, grant, ttlMs: sent.ttlMs, sinceMs: clock.nowMs };
    signal.addEventListener('abort', () => (holder.isNotified = true));
    requireRenewals(program, { kind: 'lock', signal, ttlMs: sent.ttlMs });
    this.holders.add(holder);
    this.grantOf.set(held, grant);
    this.read(holder);
  }

  readSignals(): void {
    for (const holder of this.holders) {
      if (holder.program.process.state === 'running') {
        this.read(holder);
      }
    }
  }

  /** Whether the store has ended the lock, which its holder must foresee unless an administrator did it. */
  hasExpired(held: HeldLock): boolean {
    const grant = this.grantOf.get(held);
    return grant?.isHeld === false && grant.removedMs === null && !grant.isDoubtful;
  }

  /** Whether a running program counts on a lock that the store holds for it. */
  hasHolder(name: string): boolean {
    return [...this.holders].some(
      ({ program, held, grant }) =>
        grant.name === name && grant.isHeld && program.process.state === 'running' && !held.signal.aborted,
    );
  }

  private read(holder: Holder): void {
    const { report, clock } = this.world;
    const { program, grant } = holder;
    if (grant.isDoubtful || (grant.removedMs === null && this.latest.get(grant.name) === grant)) {
      return;
    }
    // Only a process that has just resumed has to read the signal. Any other must have had the event.
    const hasResumed = clock.nowMs - program.process.resumedMs <= alarmDelayMsMax;
    const who = `${program.name}, with fence ${grant.fence} of ${grant.name},`;
    if (hasResumed ? holder.held.signal.aborted : holder.isNotified) {
      const situation = hasResumed ? 'signalReadAfterFreeze' : 'signalReadAfterHandover';
      report.count(grant.removedMs === null ? situation : 'removalNoticed');
    } else if (grant.removedMs === null) {
      report.violate('exclusion', `${who} finds its signal not aborted after the lock was granted again`);
    } else if (clock.nowMs > deadlineOf(holder, grant.removedMs)) {
      report.violate('removal', `${who} still counts on it ${clock.nowMs - grant.removedMs} ms after its removal`);
    } else {
      return;
    }
    this.holders.delete(holder);
  }
}

/** The end of the next renewal that no fault hinders, and at most one TTL after the removal. */
function deadlineOf({ program, ttlMs, sinceMs }: Holder, removedMs: number): number {
  const undisturbedMs = Math.max(removedMs, sinceMs, program.process.resumedMs, program.transport.disturbedMs);
  return Math.min(removedMs + ttlMs, undisturbedMs + ttlMs / 3 / (1 - driftMax) + renewalMsMax);
}
