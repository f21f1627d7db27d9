import type { LookupAddress } from 'node:dns';
import { systemRuntime } from '../runtime.js';

/** For how long an address comes last after its node has refused credentials. Its clock may be wrong. */
const avoidedMs = 10_000;

/**
 * Chooses among the addresses of one host name. The kernel of a frozen node still accepts connections, so only a response shows that an
 * address works. Until one arrives, further connections go to the other addresses in turn.
 */
export class AddressOrder {
  /** The addresses whose latest connection has had no response, oldest first. */
  private unproven: readonly string[] = [];
  /** Only one, because all nodes refuse credentials that are really invalid. */
  private avoided: { readonly address: string | undefined; readonly untilMs: number } | null = null;

  /** The order for a new connection. The family that the system prefers stays first. */
  next(addresses: readonly LookupAddress[]): LookupAddress[] {
    const avoided = systemRuntime.nowMs() < (this.avoided?.untilMs ?? 0) ? this.avoided?.address : undefined;
    const rank = ({ address }: LookupAddress): number =>
      address === avoided ? this.unproven.length : this.unproven.indexOf(address);
    const families = [...new Set(addresses.map(({ family }) => family))].map((family) =>
      addresses.filter((each) => each.family === family).sort((a, b) => rank(a) - rank(b)),
    );
    const chosen = families.flatMap((family) => family.slice(0, 1));
    const others = families.flatMap((family) => family.slice(1)).filter((each) => rank(each) >= 0);
    this.unproven = [...others, ...chosen].map(({ address }) => address);
    return families.flat();
  }

  /** Takes the first response on a connection, and every 401. A node that is cut off responds with 503. */
  recordResponse(address: string | undefined, status: number): void {
    if (status === 401) {
      this.avoided = { address, untilMs: systemRuntime.nowMs() + avoidedMs };
    } else if (status < 500) {
      this.unproven = this.unproven.filter((each) => each !== address);
    }
  }
}
