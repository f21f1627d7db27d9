import dns from 'node:dns';
import type { LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
// The global timers of jsdom lack `unref` and `setImmediate`.
import * as timers from 'node:timers';
import { isConfirmedMissing } from './direct-query.js';

/** A lookup has this long before the last addresses are used, so a host that has moved is found at once while DNS works. */
const graceMs = 200;

/** A name stays marked as slow after a lookup that took this long. The system waits at least a second for a name server that is down. */
const slowMs = 1000;

/** The last addresses are dropped once lookups have failed for this long. */
const failingMsMax = 10 * 60_000;

/** A longer pause between two failed lookups counts as this long, because DNS may have worked in the meantime. */
const pauseMsMax = 60_000;

/** How long a failed or slow lookup is reported if no other follows. */
const reportedMs = 10_000;

const namesMax = 1000;

type Addresses = readonly LookupAddress[];

interface Host {
  /** From the last successful lookup, while they may be used. */
  addresses: Addresses | null;
  /** For how long lookups have failed since then. */
  failingMs: number;
  pending: Promise<Addresses> | null;
  /** Whether the pending lookup has outlasted its grace period. */
  isLate: boolean;
  last: { readonly endedMs: number; readonly isSlow: boolean; readonly errorCode: string | null } | null;
}

/**
 * Looks up host names for new connections, and bridges the time in which DNS is slow or down.
 *
 * A lookup cannot be canceled, and Node.js runs only two at a time. If every attempt to connect started one, their queue would grow
 * until none returned in time. So a name has at most one pending lookup, whose result outlasts the attempt that started it.
 */
export class NameResolver {
  private readonly hosts = new Map<string, Host>();
  private slowLookups: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly query: (name: string) => Promise<Addresses> = systemLookup,
    private readonly isMissing: (name: string, former: Addresses) => Promise<boolean> = isConfirmedMissing,
  ) {}

  /** The current addresses, or the last ones if the lookup is late or fails. A name that does not exist has none. */
  resolve(name: string): Promise<Addresses> {
    const host = this.hostOf(name);
    host.pending ??= new Promise((resolve, reject) => {
      const lookup = this.schedule(name, host);
      lookup.then(resolve, reject);
      whenLate(lookup, () => {
        host.isLate = true;
        if (host.addresses !== null) {
          resolve(host.addresses);
        }
      });
    });
    return host.pending;
  }

  hasAddresses(name: string): boolean {
    return (this.hosts.get(name)?.addresses ?? null) !== null;
  }

  /** Whether the latest lookup of a name has succeeded, and was not slow. */
  isHealthy(name: string): boolean {
    const { errorCode, isSlow } = this.hosts.get(name)?.last ?? {};
    return errorCode === null && isSlow === false;
  }

  /** What is wrong with the lookups of a name, as a clause for a message; null if nothing is. */
  problemOf(name: string): string | null {
    const { isLate = false, last = null } = this.hosts.get(name) ?? {};
    if (isLate) {
      return describe(name, last?.errorCode ?? null);
    }
    const isRecent = last !== null && performance.now() - last.endedMs < reportedMs;
    return isRecent && (last.isSlow || last.errorCode !== null) ? describe(name, last.errorCode) : null;
  }

  /** {@link problemOf} for all names. */
  problems(): string[] {
    return [...this.hosts.keys()].sort().flatMap((name) => this.problemOf(name) ?? []);
  }

  /** The names with a pending lookup that is likely to take long. */
  stalledNames(): string[] {
    return [...this.hosts].flatMap(([name, { pending }]) => (pending && this.problemOf(name) !== null ? [name] : []));
  }

  private hostOf(name: string): Host {
    const host = this.hosts.get(name) ?? { addresses: null, failingMs: 0, pending: null, isLate: false, last: null };
    this.hosts.delete(name);
    this.hosts.set(name, host);
    if (this.hosts.size > namesMax) {
      const [leastRecent = name] = this.hosts.keys();
      this.hosts.delete(leastRecent);
    }
    return host;
  }

  /** Names that were slow take turns, which leaves a thread for other names and for the rest of the program. */
  private schedule(name: string, host: Host): Promise<Addresses> {
    if (host.last?.isSlow !== true) {
      return this.refresh(name, host);
    }
    const addresses = this.slowLookups.then(unlessExiting).then(() => this.refresh(name, host));
    this.slowLookups = addresses.catch(() => undefined);
    return addresses;
  }

  private async refresh(name: string, host: Host): Promise<Addresses> {
    const startedMs = performance.now();
    let errorCode: string | null = null;
    try {
      host.addresses = await this.query(name);
      host.failingMs = 0;
    } catch (error) {
      errorCode = await this.causeOf(error, name, host.addresses);
      const pauseMs = typeof host.last?.errorCode === 'string' ? startedMs - host.last.endedMs : 0;
      host.failingMs += Math.min(pauseMs, pauseMsMax) + performance.now() - startedMs;
      if (host.addresses === null || errorCode === 'ENOTFOUND' || host.failingMs >= failingMsMax) {
        host.addresses = null;
        throw error;
      }
    } finally {
      const endedMs = performance.now();
      host.last = { endedMs, isSlow: host.isLate && endedMs - startedMs >= slowMs, errorCode };
      host.pending = null;
      host.isLate = false;
    }
    return host.addresses;
  }

  /** `ENOTFOUND` only if that is certain enough to drop the addresses. Those of a deleted pod may soon belong to another. */
  private async causeOf(error: unknown, name: string, former: Addresses | null): Promise<string> {
    const code = String((error as NodeJS.ErrnoException).code);
    return code === 'ENOTFOUND' && former !== null && !(await this.isMissing(name, former)) ? 'EAI_AGAIN' : code;
  }
}

/** One for the process, like the threads that it protects. */
export const nameResolver = new NameResolver();

/**
 * Makes the option `lookup` of a socket. The socket keeps its host name, so TLS verifies the certificate against that.
 *
 * @param order - Chooses the order in which the socket tries the addresses.
 */
export function socketLookup(order = (addresses: Addresses): Addresses => addresses): LookupFunction {
  return (name, { all }, callback) => {
    nameResolver.resolve(name).then(
      (found) => {
        const addresses = [...order(found)];
        callback(null, all === true ? addresses : (addresses[0]?.address ?? ''), addresses[0]?.family);
      },
      (error: unknown) => {
        callback(error as NodeJS.ErrnoException, []);
      },
    );
  };
}

/** Asks as `net.connect` does, so the hosts file and search domains apply. */
function systemLookup(name: string): Promise<Addresses> {
  return new Promise((resolve, reject) => {
    dns.lookup(name, { all: true, hints: process.platform === 'win32' ? 0 : dns.ADDRCONFIG }, (error, addresses) => {
      if (error) {
        reject(error);
      } else {
        resolve(addresses);
      }
    });
  });
}

function whenLate(lookup: Promise<unknown>, listener: () => void): void {
  let turn: NodeJS.Immediate | undefined;
  // A process that was busy runs its timers before it takes a result that is already waiting.
  const timer = setTimeout(() => (turn = timers.setImmediate(listener)), graceMs);
  const cancel = (): void => {
    clearTimeout(timer);
    timers.clearImmediate(turn);
  };
  lookup.then(cancel, cancel);
}

/** Never resolves in a process that has nothing else to do. A running lookup would delay its exit. */
function unlessExiting(): Promise<void> {
  return new Promise((resolve) => {
    timers.setTimeout(resolve, 0).unref();
  });
}

function describe(name: string, errorCode: string | null): string {
  if (errorCode === 'ENOTFOUND') {
    return `DNS has no address for ${name}`;
  }
  return `DNS lookups of ${name} ${errorCode === null ? 'are slow' : `fail with ${errorCode}`}`;
}
