import { clockToleranceSeconds, jwtTimeRefusals } from '../../../../../src/shared/protocol/jwt-times.js';
import type { Runtime } from '../../runtime.js';
import { objectIn } from '../verdict.js';
import type { Failed } from './attempt.js';
import type { SenderOptions } from './sender.js';

/** A load balancer may pick the node with the wrong clock several times, but the wrong clock may also be the client's. */
const retriesMax = 8;

/** A wrong clock costs the idle connections at most this often, or each call of a burst would close those of the others. */
const idleKeptMs = 2000;

/** Takes calls past a node that refuses a valid JWT because its clock is wrong. */
export class ClockRefusals {
  private keepsIdleUntilMs = -Infinity;

  constructor(
    private readonly runtime: Runtime,
    private readonly options: Pick<SenderOptions, 'transport' | 'headers'>,
  ) {}

  /**
   * @param retries - How often this has returned true for the call.
   * @returns Whether the attempt was refused in that way, and another node should get the call.
   */
  prepareRetry(failed: Failed, retries: number): boolean {
    if (retries >= retriesMax || !this.isClockRefusal(failed)) {
      return false;
    }
    const nowMs = this.runtime.nowMs();
    // A load balancer picks a node for each connection. The first retry spares the idle ones, which may lead to other nodes.
    if (failed.attempt.number > 1 && nowMs >= this.keepsIdleUntilMs) {
      this.options.transport.closeIdle?.(failed.attempt.endpoint);
      // A node that names its time also closes the connection, so those that become idle from now on lead to other nodes.
      this.keepsIdleUntilMs = 'nodeTime' in failed.error.details ? nowMs + idleKeptMs : nowMs;
    }
    return true;
  }

  private isClockRefusal({ error, attempt: { token } }: Failed): boolean {
    const refusals = Object.values(jwtTimeRefusals);
    if (error.code !== 'UNAUTHENTICATED' || !refusals.some((refusal) => error.message.startsWith(refusal))) {
      return false;
    }
    const { exp, nbf = 0 } = claimsOf(token ?? this.options.headers.authorization ?? '') ?? {};
    const dateMs = this.runtime.dateMs();
    return (Number(nbf) - clockToleranceSeconds) * 1000 <= dateMs && dateMs < Number(exp) * 1000;
  }
}

/** Unverified, and with strings that are not decoded as UTF-8. Null unless the token or header has a JWT. */
function claimsOf(credentials: string): Readonly<Record<string, unknown>> | null {
  const [, payload = ''] = credentials.split('.');
  try {
    return objectIn(atob(payload.replaceAll('-', '+').replaceAll('_', '/')));
  } catch {
    return null;
  }
}
